package dev.assent.spring.semantics;

import jakarta.persistence.Entity;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import jakarta.persistence.TableGenerator;

/** Takes its ID from a table, as Hibernate does by default on MySQL. */
@Entity
class Ticket {
    @Id
    @GeneratedValue(strategy = GenerationType.TABLE, generator = "tickets")
    @TableGenerator(name = "tickets", table = "counter", pkColumnName = "name", valueColumnName = "reached")
    long id;
}
