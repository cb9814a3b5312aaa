package com.example.springshop.inventory;

import java.util.List;
import org.apache.ibatis.annotations.Insert;
import org.apache.ibatis.annotations.Mapper;
import org.apache.ibatis.annotations.Select;
import org.apache.ibatis.annotations.Update;

@Mapper
interface StockMapper {
    record Stock(String item, int quantity) {}

    @Select("SELECT item, quantity FROM stock ORDER BY item")
    List<Stock> findAll();

    @Select("SELECT price_cents FROM stock WHERE item = #{item}")
    long priceCents(String item);

    @Update("UPDATE stock SET quantity = quantity - #{quantity} WHERE item = #{item} AND quantity >= #{quantity}")
    boolean take(Shipment shipment);

    @Insert("INSERT INTO shipment VALUES (#{orderId}, #{item}, #{quantity})")
    void insert(Shipment shipment);
}
