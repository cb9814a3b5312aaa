package com.example.springshop.orders;

import org.springframework.cloud.openfeign.FeignClient;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;

@FeignClient("inventory")
interface InventoryClient {
    record Shipment(String orderId, String item, int quantity) {}

    /** Returns the price in cents. */
    @PostMapping("/shipments")
    long ship(@RequestBody Shipment shipment);
}
