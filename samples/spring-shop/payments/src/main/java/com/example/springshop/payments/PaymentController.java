package com.example.springshop.payments;

import java.util.List;
import org.springframework.http.HttpStatus;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;

@RestController
class PaymentController {
    private final AccountRepository accounts;
    private final PaymentRepository payments;

    PaymentController(AccountRepository accounts, PaymentRepository payments) {
        this.accounts = accounts;
        this.payments = payments;
    }

    record Charge(String orderId, String customer, long cents) {}

    @PostMapping("/payments")
    @Transactional
    public void charge(@RequestBody Charge charge) {
        Account account = accounts.findByCustomer(charge.customer())
                .filter(found -> found.getBalanceCents() >= charge.cents())
                .orElseThrow(() -> new ResponseStatusException(HttpStatus.CONFLICT, "Not enough money"));
        account.withdraw(charge.cents());
        payments.save(new Payment(charge.orderId(), charge.customer(), charge.cents()));
    }

    @GetMapping("/accounts")
    public List<Account> accounts() {
        return accounts.findAll();
    }
}
