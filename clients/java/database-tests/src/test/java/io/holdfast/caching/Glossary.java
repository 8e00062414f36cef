package io.holdfast.caching;

import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import java.text.Collator;
import java.util.Comparator;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.hibernate.annotations.SortComparator;

/** An entity whose collections are sorted by a comparator that cannot be cached, but are not declared as sorted. */
@Entity
public class Glossary {

    @Id
    long id;

    @ElementCollection
    @SortComparator(Alphabetical.class)
    Set<String> terms = new TreeSet<>(Set.of("a", "B"));

    @ElementCollection
    @SortComparator(Alphabetical.class)
    Map<String, Integer> pages = new TreeMap<>(Map.of("a", 1, "B", 2));

    /** Sorts as a dictionary does. */
    public static class Alphabetical implements Comparator<String> {

        private final Collator collator = Collator.getInstance(Locale.ENGLISH);

        @Override
        public int compare(String first, String second) {
            return collator.compare(first, second);
        }
    }
}
