package com.example.springshop.orders;

import org.springframework.cloud.openfeign.FeignClient;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;

@FeignClient("payments")
interface PaymentsClient {
    record Charge(String orderId, String customer, long cents) {}

    @PostMapping("/payments")
    void charge(@RequestBody Charge charge);
}
