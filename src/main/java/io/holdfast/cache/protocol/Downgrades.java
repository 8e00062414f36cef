package io.holdfast.cache.protocol;

import io.holdfast.cache.protocol.MessageToNode.Downgrade;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * Notifies nodes that their copies are no longer exclusive, and repeats that until they acknowledge. No read or change
 * waits for a downgrade.
 */
final class Downgrades {

    private record Delivery(String node, Downgrade order) {}

    private record Attempt(BooleanSupplier isNeeded, long sentMillis) {}

    private final HomeEffects effects;
    private final Map<Delivery, Attempt> unacknowledged = new LinkedHashMap<>();

    Downgrades(HomeEffects effects) {
        this.effects = effects;
    }

    /** @param isNeeded whether the node may still have a copy that the downgrade concerns */
    void send(String node, Downgrade order, BooleanSupplier isNeeded, long nowMillis) {
        unacknowledged.put(new Delivery(node, order), new Attempt(isNeeded, nowMillis));
        effects.send(node, order);
    }

    void acknowledged(String node, Downgrade order) {
        unacknowledged.remove(new Delivery(node, order));
    }

    /** Resends downgrades that have not been acknowledged for {@code resendMillis}. */
    void tick(long resendMillis, long nowMillis) {
        unacknowledged.values().removeIf(attempt -> !attempt.isNeeded().getAsBoolean());
        unacknowledged.replaceAll((delivery, attempt) -> {
            if (nowMillis - attempt.sentMillis() < resendMillis) {
                return attempt;
            }
            effects.send(delivery.node(), delivery.order());
            return new Attempt(attempt.isNeeded(), nowMillis);
        });
    }
}
