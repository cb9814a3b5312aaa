package dev.assent.samples.shop;

import dev.assent.samples.shop.Responses.RejectedException;
import dev.assent.sdk.tcc.Tcc;
import java.sql.SQLException;

/**
 * Customer accounts, in cents. Both {@link #charge} and {@link #hold} return the remaining balance, and reject the
 * request if the balance is too low.
 */
public interface Credit {
    /** Charges an account. The account stays locked until the transaction ends. */
    long charge(String purchase, int customer, long cents) throws SQLException, RejectedException;

    /** Holds money until the transaction ends. The customer can spend the remaining balance in the meantime. */
    @Tcc(confirm = "collect", cancel = "release", resource = "payments-db")
    long hold(String purchase, int customer, long cents) throws SQLException, RejectedException;

    /** Confirms a hold: transfers the money to the shop. */
    void collect(String purchase, int customer, long cents) throws SQLException;

    /** Cancels a hold: returns the money to the customer. */
    void release(String purchase, int customer, long cents) throws SQLException;
}
