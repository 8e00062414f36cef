package io.holdfast.core;

/**
 * A condition on a request ({@code If-Fence}): this fencing token must be the current one of this lock when the request
 * is applied. So a request of a holder that has lost the lock changes nothing.
 *
 * @param token the fencing token of the lock's current epoch
 */
public record Guard(String lock, long token) implements FeatureBound {

    public Guard {
        NameSyntax.check("the lock of a guard", lock);
    }

    @Override
    public int featureLevel() {
        return NameSyntax.featureLevel(lock);
    }

    /** This text must never change, because it is part of stored request fingerprints. */
    @Override
    public String toString() {
        return "Guard[lock=" + lock + ", token=" + token + "]";
    }
}
