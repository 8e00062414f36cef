package io.holdfast.core;

import org.jspecify.annotations.Nullable;

/**
 * Decides whether the fencing token of a request is current. Implemented by the machine that issues fencing tokens in
 * this group, or by one that remembers the tokens it has seen.
 */
public interface GuardVerifier {

    /** Why a request with this guard is rejected; null if the guard holds. The machine may then remember its token. */
    @Nullable
    Rejection refusal(Guard guard);

    /** As {@link #refusal(Guard)}, for the guard of a request that is being applied. */
    default @Nullable Rejection refusal(Guard guard, Request request) {
        return refusal(guard);
    }
}
