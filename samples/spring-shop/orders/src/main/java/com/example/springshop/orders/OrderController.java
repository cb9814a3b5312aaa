package com.example.springshop.orders;

import feign.FeignException;
import java.util.List;
import java.util.UUID;
import org.springframework.http.HttpStatus;
import org.springframework.http.ProblemDetail;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

@RestController
class OrderController {
    private final OrderService service;
    private final OrderRepository orders;

    OrderController(OrderService service, OrderRepository orders) {
        this.service = service;
        this.orders = orders;
    }

    @PostMapping("/orders")
    PurchaseOrder place(@RequestParam String customer, @RequestParam String item, @RequestParam int quantity) {
        PurchaseOrder order = new PurchaseOrder(UUID.randomUUID().toString(), customer, item, quantity);
        service.place(order);
        return order;
    }

    @GetMapping("/orders")
    List<PurchaseOrder> orders() {
        return orders.findAll();
    }

    @ExceptionHandler
    ProblemDetail declined(FeignException.Conflict e) {
        return ProblemDetail.forStatusAndDetail(HttpStatus.CONFLICT, "Not enough stock or money");
    }
}
