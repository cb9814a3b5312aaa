package com.example.springshop.payments;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;

@Entity
public class Account {
    @Id
    private String customer;

    private long balanceCents;

    protected Account() {}

    public String getCustomer() {
        return customer;
    }

    public long getBalanceCents() {
        return balanceCents;
    }

    void withdraw(long cents) {
        balanceCents -= cents;
    }
}
