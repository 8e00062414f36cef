package io.holdfast.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.harness.HttpApi;
import io.holdfast.harness.Reply.Answered;
import io.holdfast.harness.RetryingClient;
import io.holdfast.testing.Eventually;
import io.holdfast.workload.LockAnswer.Seen;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Thousands of locks that are acquired in a few requests and held throughout a test. */
public final class BulkLocks {

    private static final int REQUEST_LOCKS = 64;
    private static final int SESSION_LOCKS = 150 * REQUEST_LOCKS;
    private static final int SAMPLE = 97;
    private static final Duration TTL = Duration.ofMinutes(30);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final LocksApi locks;
    private final int count;

    /** Acquires at least the given number of locks. */
    public BulkLocks(HttpApi http, List<String> nodes, int least) {
        this.locks = new LocksApi(http);
        this.count = (least + REQUEST_LOCKS - 1) / REQUEST_LOCKS * REQUEST_LOCKS;
        var session = "";
        for (int first = 0; first < count; first += REQUEST_LOCKS) {
            if (first % SESSION_LOCKS == 0) {
                session = RetryingClient.openSession(locks, nodes, "hoard-" + first, TTL);
            }
            var wants = IntStream.range(first, first + REQUEST_LOCKS)
                    .mapToObj(number -> Map.of("name", name(number), "mode", "X"))
                    .toList();
            var body = Map.of("session", session, "owner", "hoarder", "locks", wants);
            assertThat(http.post(nodes.getFirst(), "/api/v1/locks/acquire-all", body, name(first)))
                    .isInstanceOfSatisfying(
                            Answered.class,
                            answered -> assertThat(answered.status())
                                    .as(answered + "")
                                    .isEqualTo(200));
        }
    }

    /** Checks a sample of the locks. */
    public void assertHeldAccordingTo(String node) {
        for (int number = 0; number < count; number += count / SAMPLE) {
            var name = name(number);
            var told = Eventually.until(
                    TIMEOUT, node + " to report " + name, () -> locks.inspect(node, name), Seen.class::isInstance);
            assertThat(((Seen) told).seen().holders()).as(name).containsOnlyKeys("hoarder");
        }
    }

    private static String name(int number) {
        return "hoard-" + number;
    }
}
