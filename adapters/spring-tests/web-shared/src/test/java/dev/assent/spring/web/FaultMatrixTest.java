package dev.assent.spring.web;

import dev.assent.testkit.ConsistencyChecker;
import dev.assent.testkit.DatabaseProbe;
import dev.assent.testkit.Fault;
import dev.assent.testkit.LocalCluster;
import dev.assent.testkit.junit.FaultMatrix;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.springframework.beans.factory.annotation.Autowired;

/** Tests that the test kit's fault matrix works in a {@code @SpringBootTest}. */
@Tag("full")
class FaultMatrixTest extends CallerTestBase {
    // begin matrix
    @FaultMatrix
    void orderAndStockAreAtomic(
            Fault fault, LocalCluster cluster, @Autowired DataSource db, @Autowired Caller.Stock stock) {
        String ids = "SELECT SUBSTR(id, 7) FROM entry WHERE id LIKE ";
        ConsistencyChecker checker = cluster.checker(
                DatabaseProbe.of("orders", db, ids + "'order-%'"), DatabaseProbe.of("stock", db, ids + "'stock-%'"));
        fault.run(
                checker,
                id -> assent.run(tx -> {
                    add("order-" + id);
                    stock.add("stock-" + id);
                }));
    }
    // end
}
