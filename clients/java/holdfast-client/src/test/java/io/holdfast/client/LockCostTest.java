package io.holdfast.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.Arrays;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.parallel.Isolated;

/** Measures the client's overhead over plain HTTP for acquiring and releasing a free lock. */
@Isolated
@EnabledIfSystemProperty(named = "holdfast.measure", matches = "true", disabledReason = "needs an idle machine")
class LockCostTest {

    private static final int BLOCKS = 40;
    private static final int ROUNDS = 60;
    private static final int WARMUPS = 30;

    /** Acquires a lock and releases it. */
    private interface Round {
        void run() throws Exception;
    }

    /** Alternates between the two variants, so that background load affects both equally. */
    @Test
    void clientOverheadIsAtMostTenPercent() throws Exception {
        try (var server = new ServerCluster(1);
                var holdfast = server.client().build()) {
            var lock = holdfast.locks().lock("free");
            Round client = () -> {
                lock.lock();
                lock.unlock();
            };
            var plain = new PlainRequests(server.addresses()[0]);
            var clientTimes = new double[BLOCKS];
            var plainTimes = new double[BLOCKS];
            for (int block = -WARMUPS; block < BLOCKS; block++) {
                double before = block % 2 == 0 ? microseconds(plain) : 0;
                double middle = microseconds(client);
                double after = block % 2 == 0 ? before : microseconds(plain);
                if (block >= 0) {
                    clientTimes[block] = middle;
                    plainTimes[block] = after;
                }
            }
            Arrays.sort(clientTimes);
            Arrays.sort(plainTimes);
            double ratio = clientTimes[BLOCKS / 2] / plainTimes[BLOCKS / 2];
            System.out.printf(
                    "client %.0f us, plain requests %.0f us, ratio %.3f%n",
                    clientTimes[BLOCKS / 2], plainTimes[BLOCKS / 2], ratio);
            assertTrue(ratio <= 1.1, "ratio " + ratio);
        }
    }

    private static double microseconds(Round round) throws Exception {
        long begin = System.nanoTime();
        for (int number = 0; number < ROUNDS; number++) {
            round.run();
        }
        return (System.nanoTime() - begin) / 1_000.0 / ROUNDS;
    }

    /** The same two requests, sent without the client. */
    private static final class PlainRequests implements Round {

        private final HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        private final String node;
        private final String session;

        PlainRequests(String node) throws Exception {
            this.node = node;
            session = post("/sessions", Map.of("name", "plain", "ttl", "10m")).text("session");
        }

        @Override
        public void run() throws Exception {
            var held = post("/locks/plain/acquire", Map.of("session", session));
            post("/locks/plain/release", Map.of("session", session, "token", held.text("token")));
        }

        private JsonObject post(String path, Map<String, ?> body) throws IOException, InterruptedException {
            var request = HttpRequest.newBuilder(URI.create(node + "/api/v1" + path))
                    .header("Content-Type", "application/json")
                    .header("Idempotency-Key", UUID.randomUUID().toString())
                    .POST(BodyPublishers.ofString(Json.write(body)))
                    .build();
            var answer = http.send(request, BodyHandlers.ofString());
            assertEquals(2, answer.statusCode() / 100, answer.body());
            return JsonObject.of(Json.read(answer.body()));
        }
    }
}
