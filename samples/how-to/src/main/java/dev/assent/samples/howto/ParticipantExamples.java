package dev.assent.samples.howto;

import dev.assent.samples.howto.Services.Charge;
import dev.assent.samples.howto.Services.Order;
import dev.assent.sdk.Assent;
import dev.assent.sdk.GlobalTransaction;
import dev.assent.sdk.GlobalTransactional;
import dev.assent.sdk.Propagation;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.Map;
import javax.sql.DataSource;

/** Examples of using the transaction of an incoming call in a service. */
final class ParticipantExamples {
    private final Map<String, Integer> cache;
    private final DataSource db;

    ParticipantExamples(Assent assent, Map<String, Integer> cache) {
        this.cache = cache;
        this.db = assent.dataSource("stock-db");
    }

    // begin mandatory
    interface Shelf {
        @GlobalTransactional(propagation = Propagation.MANDATORY)
        void take(Order order) throws SQLException;
    }
    // end

    // begin last-call
    interface Billing {
        @GlobalTransactional(propagation = Propagation.MANDATORY, voteEarly = true)
        Charge charge(Order order) throws SQLException;
    }
    // end

    // begin service
    void take(Order order) throws SQLException {
        GlobalTransaction tx = GlobalTransaction.required(); // throws outside a transaction
        if (order.quantity() > 1_000) {
            tx.setRollbackOnly("quantity too large"); // the call succeeds, but the transaction aborts
        }
        try (Connection connection = db.getConnection();
                PreparedStatement update =
                        connection.prepareStatement("UPDATE shelf SET quantity = quantity - ? WHERE item = ?")) {
            update.setInt(1, order.quantity());
            update.setString(2, order.item());
            update.executeUpdate();
        }
        tx.afterCommit(() -> cache.remove(order.item()));
    }
    // end

    void voteEarly() {
        // begin last-call-by-hand
        GlobalTransaction.required().voteEarly();
        // end
    }
}
