package io.holdfast.cache.protocol;

/** An invariant was violated. */
final class InvariantViolation extends RuntimeException {

    private static final long serialVersionUID = 1L;

    InvariantViolation(String what) {
        super(what);
    }
}
