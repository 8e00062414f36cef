package io.holdfast.simulation.invariant;

import io.holdfast.core.IdempotencyKey;
import io.holdfast.core.Rejection;
import io.holdfast.core.Result;
import java.util.HashMap;
import java.util.Map;

/** A retried request gets its original result, regardless of which node is the leader. */
public final class AnswersNeverChange implements Invariant {

    private final Map<IdempotencyKey, Result> answers = new HashMap<>();

    @Override
    public void answered(IdempotencyKey key, Result result) {
        if (result instanceof Rejection.KeyReused) {
            return;
        }
        var before = answers.putIfAbsent(key, result);
        claim(before == null || before.equals(result), "an answer changed", key, before, result);
    }
}
