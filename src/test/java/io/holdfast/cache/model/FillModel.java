package io.holdfast.cache.model;

import static io.holdfast.cache.model.State.ABSENT;
import static io.holdfast.cache.model.State.APPLIED_SEQUENCE;
import static io.holdfast.cache.model.State.LAST_TOKEN;
import static io.holdfast.cache.model.State.VIEW;

import io.holdfast.cache.model.ModelBounds.Budget;

/**
 * Models fill leases for a missing entry: one client loads the value, and its write succeeds only if the entry has not
 * changed since the lease was granted.
 */
final class FillModel {

    private final ModelBounds bounds;

    FillModel(ModelBounds bounds) {
        this.bounds = bounds;
    }

    void spontaneous(State state, int term, Steps steps) {
        if (state.home(term, LAST_TOKEN) != 0) {
            var next = state.copy();
            next.home(term, LAST_TOKEN, 0);
            steps.take(next, "home lets the fill lease run out", term, 0);
        }
    }

    /** Adds a fill lease to the response if the entry is missing and no other lease is outstanding. */
    long withToken(State next, int term, long fill) {
        boolean may = next.is(next.home(term, VIEW), ABSENT)
                && next.home(term, LAST_TOKEN) == 0
                && next.used(Budget.TOKENS) < bounds.most(Budget.TOKENS);
        if (!may) {
            return fill;
        }
        int token = next.use(Budget.TOKENS);
        next.home(term, LAST_TOKEN, token);
        return Message.withToken(fill, token, next.home(term, APPLIED_SEQUENCE));
    }

    /** A write ends the current lease. It proceeds under any lease, because only the check on apply is needed. */
    void onWrite(State next, int term) {
        next.home(term, LAST_TOKEN, 0);
    }
}
