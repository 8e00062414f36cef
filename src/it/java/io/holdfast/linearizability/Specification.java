package io.holdfast.linearizability;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** The sequential specification of an object. All methods are pure; states have equals and hashCode. */
public interface Specification<S, I, O> {

    S initial();

    /**
     * The possible states after {@code input} returned {@code output}; none if that output would be wrong. Without an
     * output the outcome is unknown, and any output is possible.
     */
    List<S> next(S state, I input, @Nullable O output);

    /**
     * Whether an operation with this output is read-only. The search places such an operation at the first valid
     * position, and never tries a later one.
     */
    boolean changesNothing(I input, O output);

    /**
     * The part of the object that the operation works on. Different parts are independent, and are searched separately.
     */
    Object partition(I input);
}
