package io.holdfast.caching;

import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.Id;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OneToMany;
import java.util.Set;

/** An entity whose collection has {@code mappedBy}, although its elements do not refer to it. */
@Entity
public class Invoice {

    @Id
    long id;

    @OneToMany(mappedBy = "invoiceId")
    Set<Line> lines;

    /** Can be cached only if it replaces no other line. */
    @Entity(name = "Line")
    public static class Line {

        @Id
        long id;

        Long invoiceId;

        @ManyToOne(fetch = FetchType.LAZY)
        Line replaced;
    }
}
