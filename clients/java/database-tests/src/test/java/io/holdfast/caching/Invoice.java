package io.holdfast.caching;

import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OneToMany;
import java.util.List;
import java.util.Set;

/** An entity with two lazy collections, of which the first is two-way. */
@Entity
public class Invoice {

    @Id
    long id;

    @OneToMany(mappedBy = "invoice")
    Set<Line> lines;

    @ElementCollection
    List<String> notes;

    @Entity(name = "Line")
    public static class Line {

        @Id
        long id;

        @ManyToOne
        Invoice invoice;
    }
}
