package com.example.springshop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.example.springshop.inventory.InventoryApplication;
import com.example.springshop.orders.OrderService;
import com.example.springshop.orders.OrdersApplication;
import com.example.springshop.orders.PurchaseOrder;
import com.example.springshop.payments.PaymentsApplication;
import dev.assent.spring.test.AutoConfigureAssent;
import dev.assent.spring.test.TestServices;
import dev.assent.testkit.DatabaseProbe;
import dev.assent.testkit.Fault;
import dev.assent.testkit.LocalCluster;
import dev.assent.testkit.junit.FaultMatrix;
import feign.FeignException;
import javax.sql.DataSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.TestConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.test.context.DynamicPropertyRegistrar;

/** Runs the three services and a cluster in this JVM. */
@SpringBootTest(
        classes = OrdersApplication.class,
        properties = {"spring.application.name=orders", "spring.datasource.url=jdbc:h2:mem:orders"})
@AutoConfigureAssent
@Import(ShopTest.OtherServices.class)
class ShopTest {
    @Autowired
    private OrderService orders;

    private DatabaseProbe[] databases;

    record Services(ApplicationContext inventory, ApplicationContext payments) {}

    @TestConfiguration
    static class OtherServices {
        @Bean
        Services services(TestServices test) {
            return new Services(
                    start(test, InventoryApplication.class, "inventory"),
                    start(test, PaymentsApplication.class, "payments"));
        }

        @Bean
        DynamicPropertyRegistrar urls(Services services) {
            String feign = "spring.cloud.openfeign.client.config.";
            return registry -> {
                registry.add(feign + "inventory.url", () -> TestServices.url(services.inventory()));
                registry.add(feign + "payments.url", () -> TestServices.url(services.payments()));
            };
        }

        private static ApplicationContext start(TestServices test, Class<?> main, String name) {
            return test.start(main, "spring.application.name=" + name, "spring.datasource.url=jdbc:h2:mem:" + name);
        }
    }

    @BeforeEach
    void findDatabases(@Autowired DataSource ordersDb, @Autowired Services services) {
        DataSource inventoryDb = services.inventory().getBean(DataSource.class);
        DataSource paymentsDb = services.payments().getBean(DataSource.class);
        databases = new DatabaseProbe[] {
            DatabaseProbe.of("orders", ordersDb, "SELECT id FROM purchase_order"),
            DatabaseProbe.of("inventory", inventoryDb, "SELECT order_id FROM shipment"),
            DatabaseProbe.of("payments", paymentsDb, "SELECT order_id FROM payment")
        };
    }

    @Test
    void paidOrderIsInEveryDatabase() {
        orders.place(new PurchaseOrder("paid", "alice", "apple", 2));

        assertThat(databases).allMatch(database -> database.committedIds().contains("paid"));
    }

    @Test
    void declinedOrderIsInNoDatabase() {
        assertThatThrownBy(() -> orders.place(new PurchaseOrder("declined", "bob", "apple", 2)))
                .isInstanceOf(FeignException.Conflict.class);

        assertThat(databases).noneMatch(database -> database.committedIds().contains("declined"));
    }

    @FaultMatrix
    @Tag("full")
    void orderIsAtomicUnderEveryFault(Fault fault, LocalCluster cluster) {
        fault.run(cluster.checker(databases), id -> orders.place(new PurchaseOrder(id, "alice", "apple", 1)));
    }
}
