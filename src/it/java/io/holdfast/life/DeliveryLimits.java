package io.holdfast.life;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;

/** Queues with a backlog that have reached their limits. No action may let them deliver more. */
final class DeliveryLimits {

    private static final int LIMIT = 2;
    private static final Map<String, Object> DAILY = Map.of("count", 1, "per", "24h", "burst", LIMIT);
    private static final Map<String, Map<String, Object>> THROTTLED = Map.of(
            "/queues/rate", Map.of("shards", 1, "groupConcurrency", 10, "rate", DAILY),
            "/queues/group-rate", Map.of("shards", 1, "groupConcurrency", 10, "groupRate", DAILY));
    private static final String CONCURRENT = "/queues/group-concurrency";

    private DeliveryLimits() {}

    static void create(Deployment deployment) {
        THROTTLED.forEach((queue, settings) -> exhaust(deployment, queue, settings));
        exhaust(deployment, CONCURRENT, Map.of("shards", 1, "groupConcurrency", LIMIT));
    }

    static void check(Deployment deployment) {
        THROTTLED
                .keySet()
                .forEach(queue -> assertThat(receive(deployment, queue))
                        .as("deliveries of " + queue)
                        .isZero());
        // A restore may end deliveries, which frees their places.
        receive(deployment, CONCURRENT);
        assertThat(deployment.get(CONCURRENT + "/stats").path("inFlight").asInt(0))
                .as("messages of one group in flight")
                .isLessThanOrEqualTo(LIMIT);
    }

    private static void exhaust(Deployment deployment, String queue, Map<String, Object> settings) {
        deployment.put(queue, settings);
        for (int number = 0; number <= LIMIT; number++) {
            deployment.post(queue + "/messages?group=tenant", Map.of("number", number));
        }
        assertThat(receive(deployment, queue))
                .as("first deliveries of " + queue)
                .isEqualTo(LIMIT);
    }

    private static int receive(Deployment deployment, String queue) {
        return deployment
                .post(queue + "/receive", Map.of("max", 10, "visibility", "1h"))
                .path("messages")
                .size();
    }
}
