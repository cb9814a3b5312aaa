package dev.assent.spring.semantics;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;

@Entity
class Item {
    @Id
    String id = "";

    Item() {}

    Item(String id) {
        this.id = id;
    }
}
