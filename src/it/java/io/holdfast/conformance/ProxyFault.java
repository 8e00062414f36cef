package io.holdfast.conformance;

import java.net.InetSocketAddress;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** A fault that a scenario has installed in its proxies. */
final class ProxyFault {

    private static final Set<String> BEFORE_FORWARDING = Set.of(
            "respond", "replay", "observe", "hold-request", "freeze", "silence", "tls-alert", "disconnect", "overlap");
    private static final Set<String> AFTER_FORWARDING =
            Set.of("drop-response", "hold-response", "delay-response", "rewrite");

    final JsonNode step;
    final String kind;
    private final CountDownLatch healed = new CountDownLatch(1);
    private @Nullable InetSocketAddress frozen;
    private int hits;
    private int skipped;
    private boolean sparesRequests;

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
    synchronized boolean hit(InetSocketAddress proxy, String request, @Nullable String response) {
        if (healed.getCount() == 0
                || sparesRequests
                || hits >= step.path("times").asInt(Integer.MAX_VALUE)
                || BEFORE_FORWARDING.contains(kind) != (response == null)) {
            return false;
        }
        boolean applies = frozen != null
                ? frozen.equals(proxy)
                : JsonPatterns.finds(step.path("match").asString(""), request)
                        && (response == null
                                || JsonPatterns.finds(step.path("find").asString(""), response));
        if (applies && skipped < step.path("skip").asInt(0)) {
            skipped++;
            return false;
        }
        if (applies) {
            hits++;
            frozen = kind.equals("freeze") ? proxy : null;
        }
        return applies;
    }

    synchronized int hits() {
        return hits;
    }

    boolean matchesBody(String body) {
        return JsonPatterns.finds(step.path("body").asString(""), body);
    }

    /** Ends the fault, but never responds to the requests that it holds. */
    synchronized void spareLaterRequests() {
        sparesRequests = true;
    }

    void heal() {
        healed.countDown();
    }

    void awaitHealing() throws InterruptedException {
        healed.await();
    }
}
