package io.holdfast.web;

import jakarta.persistence.Cacheable;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Embeddable;
import jakarta.persistence.Embedded;
import jakarta.persistence.Entity;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.Id;
import jakarta.persistence.MappedSuperclass;
import java.util.HashMap;
import java.util.Map;
import org.hibernate.annotations.DynamicUpdate;

/** Has several entity types, because the starter remembers how each type was updated. */
@MappedSuperclass
abstract class Stock {

    @Id
    @GeneratedValue
    Long id;

    int units;

    String label = "new";

    @Entity(name = "PlainStock")
    static class Plain extends Stock {}

    @Entity(name = "DynamicStock")
    @DynamicUpdate
    static class Dynamic extends Stock {}

    @Entity(name = "CachedStock")
    @Cacheable
    static class Cached extends Stock {}

    @Entity(name = "ShelvedStock")
    static class Shelved extends Stock {

        @Embedded
        Shelf shelf = new Shelf();
    }

    @Embeddable
    static class Shelf {

        int aisle;

        @ElementCollection
        Map<String, Integer> bins = new HashMap<>(Map.of("top", 0));
    }
}
