package dev.assent.samples.howto;

import dev.assent.samples.howto.Services.Charge;
import dev.assent.samples.howto.Services.Order;
import dev.assent.sdk.Assent;
import dev.assent.sdk.tcc.Compensable;
import dev.assent.sdk.tcc.Tcc;
import dev.assent.sdk.tcc.TccContext;
import dev.assent.sdk.tcc.TccFunction;
import dev.assent.sdk.tcc.TccKey;
import dev.assent.sdk.tcc.TccResult;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import javax.sql.DataSource;

/** Examples of TCC and compensable actions. */
final class TccExamples {
    private TccExamples() {}

    // begin shelf
    interface Shelf {
        @Tcc(confirm = "take", cancel = "putBack")
        void hold(String item, int quantity) throws SQLException;

        void take(String item, int quantity) throws SQLException;

        void putBack(String item, int quantity) throws SQLException;
    }
    // end

    // begin sql-shelf
    record SqlShelf(DataSource db) implements Shelf {
        @Override
        public void hold(String item, int quantity) throws SQLException {
            String hold = "UPDATE shelf SET free = free - ?, held = held + ? WHERE item = ? AND free >= ?";
            if (update(hold, quantity, quantity, item, quantity) == 0) {
                throw new IllegalStateException("Not enough stock for " + quantity + " of " + item); // rolls back
            }
        }

        @Override
        public void take(String item, int quantity) throws SQLException {
            update("UPDATE shelf SET held = held - ? WHERE item = ?", quantity, item);
        }

        @Override
        public void putBack(String item, int quantity) throws SQLException {
            update("UPDATE shelf SET free = free + ?, held = held - ? WHERE item = ?", quantity, quantity, item);
        }

        private int update(String sql, Object... values) throws SQLException {
            try (Connection connection = db.getConnection();
                    PreparedStatement update = connection.prepareStatement(sql)) {
                for (int i = 0; i < values.length; i++) {
                    update.setObject(i + 1, values[i]);
                }
                return update.executeUpdate();
            }
        }
    }
    // end

    static void reserve(Assent assent, Order order) throws SQLException {
        // begin reserve
        Shelf shelf = assent.proxy(Shelf.class, new SqlShelf(assent.dataSource("stock-db"))); // at startup
        assent.run(tx -> shelf.hold(order.item(), order.quantity()));
        // end
    }

    // begin result
    interface Invoices {
        @Tcc(confirm = "issue", cancel = "discard")
        long draft(Order order) throws SQLException;

        void issue(Order order, @TccResult long id) throws SQLException;

        void discard(@TccResult long id) throws SQLException;
    }
    // end

    // begin step
    interface Billing {
        @Compensable(by = "refund")
        Charge charge(@TccKey String order, long cents) throws SQLException;

        void refund(String order, long cents, TccContext context) throws SQLException;
    }
    // end

    /** The service's own record of customer credit. */
    interface Credit {
        void putBack(String customer, long cents) throws SQLException;
    }

    /** An external payment provider. */
    interface Provider {
        void release(String key);
    }

    record Cards(Credit credit, Provider provider) {
        // begin remote
        void release(String customer, long cents, TccContext context) throws SQLException {
            if (context.isTryCommitted()) {
                credit.putBack(customer, cents);
            }
            provider.release(context.xid() + " " + context.branch());
        }
        // end
    }

    /** A third-party interface that cannot be annotated. */
    interface Store {
        int hold(Order order) throws SQLException;

        void take(Order order) throws SQLException;

        void putBack(Order order) throws SQLException;
    }

    static int withBuilder(Assent assent, Store store, Order order) throws SQLException {
        // begin in-code
        TccFunction<Order, Integer, SQLException> hold = assent.tcc("stock.hold", Order.class)
                .confirm(store::take)
                .cancel(store::putBack)
                .build(Integer.class, store::hold);
        int left = assent.transact(tx -> hold.apply(order)).value();
        // end
        return left;
    }
}
