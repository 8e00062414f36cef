package io.holdfast.web;

import jakarta.persistence.ElementCollection;
import jakarta.persistence.Embeddable;
import jakarta.persistence.Embedded;
import jakarta.persistence.Entity;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.Id;
import java.util.HashMap;
import java.util.Map;

/** An entity with a collection inside an embeddable. */
@Entity
class Stock {

    @Id
    @GeneratedValue
    Long id;

    @Embedded
    Shelf shelf = new Shelf();

    @Embeddable
    static class Shelf {

        int aisle;

        @ElementCollection
        Map<String, Integer> bins = new HashMap<>(Map.of("top", 0));
    }
}
