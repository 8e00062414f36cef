package io.holdfast.diagnosis;

import java.util.Locale;

/** How urgent a finding is, in ascending order. */
public enum Severity {
    /** A deliberate state, or a past event. It does not change the status of the cluster. */
    NOTE,
    /** A risk, or a problem of one application. */
    WARNING,
    /** The cluster rejects work, or endangers data. */
    CRITICAL;

    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
