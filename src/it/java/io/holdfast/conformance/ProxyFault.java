package io.holdfast.conformance;

import java.net.URI;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** A fault that a scenario has installed in its proxies. */
final class ProxyFault {

    private static final Set<String> BEFORE_FORWARDING =
            Set.of("respond", "replay", "observe", "hold-request", "freeze", "silence", "tls-alert");
    private static final Set<String> AFTER_FORWARDING = Set.of("drop-response", "hold-response", "rewrite");

    final JsonNode step;
    final String kind;
    private final CountDownLatch healed = new CountDownLatch(1);
    private @Nullable URI frozen;
    private int hits;
    private int skipped;

    ProxyFault(JsonNode step) {
        this.step = step;
        kind = step.path("proxy").asString();
        if (!BEFORE_FORWARDING.contains(kind) && !AFTER_FORWARDING.contains(kind)) {
            throw new IllegalArgumentException("unknown fault " + kind);
        }
    }

    /**
     * Returns whether the fault applies, and counts that.
     *
     * @param response the body of the node's response; null before the request is forwarded
     */
    synchronized boolean hit(URI node, String request, @Nullable String response) {
        if (healed.getCount() == 0
                || hits >= step.path("times").asInt(Integer.MAX_VALUE)
                || BEFORE_FORWARDING.contains(kind) != (response == null)) {
            return false;
        }
        boolean applies = frozen != null
                ? frozen.equals(node)
                : JsonPatterns.finds(step.path("match").asString(""), request)
                        && (response == null
                                || JsonPatterns.finds(step.path("find").asString(""), response));
        if (applies && skipped < step.path("skip").asInt(0)) {
            skipped++;
            return false;
        }
        if (applies) {
            hits++;
            frozen = kind.equals("freeze") ? node : null;
        }
        return applies;
    }

    synchronized int hits() {
        return hits;
    }

    void heal() {
        healed.countDown();
    }

    void awaitHealing() throws InterruptedException {
        healed.await();
    }
}
