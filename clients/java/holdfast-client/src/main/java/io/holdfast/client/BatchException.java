package io.holdfast.client;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/** Thrown when some items of a batch have failed. All other items have taken effect. */
public final class BatchException extends HoldfastException {

    private static final long serialVersionUID = 1;

    private final TreeMap<Integer, HoldfastException> failures;

    BatchException(int size, TreeMap<Integer, HoldfastException> failures) {
        super(
                "batch-failed",
                failures.size() + " of " + size + " items failed, the first at index " + failures.firstKey() + ": "
                        + failures.firstEntry().getValue().getMessage(),
                failures.firstEntry().getValue());
        this.failures = failures;
    }

    /**
     * Returns the failures by the zero-based position of their items. An item with an {@link OutcomeUnknownException} may
     * have taken effect.
     */
    public SortedMap<Integer, HoldfastException> failures() {
        return Collections.unmodifiableSortedMap(failures);
    }
}
