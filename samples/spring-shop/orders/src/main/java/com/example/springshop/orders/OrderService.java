package com.example.springshop.orders;

import dev.assent.sdk.GlobalTransactional;
import org.springframework.stereotype.Service;

@Service
public class OrderService {
    private final OrderRepository orders;
    private final InventoryClient inventory;
    private final PaymentsClient payments;

    OrderService(OrderRepository orders, InventoryClient inventory, PaymentsClient payments) {
        this.orders = orders;
        this.inventory = inventory;
        this.payments = payments;
    }

    /** Commits the order, its shipment and its payment, or none of them. */
    @GlobalTransactional
    public void place(PurchaseOrder order) {
        orders.save(order);
        long cents = inventory.ship(new InventoryClient.Shipment(order.getId(), order.getItem(), order.getQuantity()));
        payments.charge(new PaymentsClient.Charge(order.getId(), order.getCustomer(), cents));
    }
}
