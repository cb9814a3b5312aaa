package com.example.springshop.payments;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;

@Entity
public class Payment {
    @Id
    private String orderId;

    private String customer;
    private long cents;

    protected Payment() {}

    Payment(String orderId, String customer, long cents) {
        this.orderId = orderId;
        this.customer = customer;
        this.cents = cents;
    }
}
