package com.example.springshop.inventory;

import java.util.List;
import org.springframework.http.HttpStatus;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;

@RestController
class InventoryController {
    private final StockMapper stock;

    InventoryController(StockMapper stock) {
        this.stock = stock;
    }

    /** Takes the goods from stock and returns their price in cents. */
    @PostMapping("/shipments")
    @Transactional
    public long ship(@RequestBody Shipment shipment) {
        if (!stock.take(shipment)) {
            throw new ResponseStatusException(HttpStatus.CONFLICT, "Not enough stock");
        }
        stock.insert(shipment);
        return stock.priceCents(shipment.item()) * shipment.quantity();
    }

    @GetMapping("/stock")
    public List<StockMapper.Stock> stock() {
        return stock.findAll();
    }
}
