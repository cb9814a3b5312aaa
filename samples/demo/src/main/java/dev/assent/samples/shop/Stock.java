package dev.assent.samples.shop;

import dev.assent.samples.shop.Responses.RejectedException;
import dev.assent.sdk.tcc.Tcc;
import java.sql.SQLException;

/**
 * Goods in stock. Both {@link #take} and {@link #hold} return the item's remaining stock, and reject the request if the
 * stock is too low.
 */
public interface Stock {
    /** Takes goods. The item stays locked until the transaction ends. */
    int take(String purchase, int item, int quantity) throws SQLException, RejectedException;

    /** Holds goods until the transaction ends. Other purchases can take the remaining stock in the meantime. */
    @Tcc(confirm = "handOver", cancel = "putBack", resource = "inventory-db")
    int hold(String purchase, int item, int quantity) throws SQLException, RejectedException;

    /** Confirms a hold: delivers the goods to the customer. */
    void handOver(String purchase, int item, int quantity) throws SQLException;

    /** Cancels a hold: returns the goods to stock. */
    void putBack(String purchase, int item, int quantity) throws SQLException;
}
