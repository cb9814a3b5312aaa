package com.example.springshop.inventory;

public record Shipment(String orderId, String item, int quantity) {}
