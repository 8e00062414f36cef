package io.holdfast.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.harness.HttpApi;
import io.holdfast.harness.Reply;
import io.holdfast.harness.Reply.Answered;
import io.holdfast.harness.Reply.Unavailable;
import io.holdfast.harness.RetryingClient;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * A client with its own session. After an unknown outcome it cannot know what it holds, so it closes the session and
 * opens a new one.
 */
final class SessionClient {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration TTL = Duration.ofMinutes(30);

    private final HttpApi http;
    private final List<String> nodes;
    private final RetryingClient.Failover failover;
    private final String name;
    private int requests;
    private Function<String, Reply> last = node -> new Unavailable("no request was sent to " + node);
    private volatile String session;

    /** @param number the index of the first node to use */
    SessionClient(HttpApi http, List<String> nodes, String name, int number, LoadPhases phases) {
        this.http = http;
        this.nodes = List.copyOf(nodes);
        this.failover = new RetryingClient.Failover(() -> nodes, number, phases);
        this.name = name;
        this.session = opened();
    }

    String name() {
        return name;
    }

    String session() {
        return session;
    }

    /** Returns the final response; if the outcome stays unknown, releases everything and returns empty. */
    Optional<Answered> post(String path, Map<String, ?> body) {
        return post(path, body, () -> {});
    }

    /** @param givingUp runs just before everything is released */
    Optional<Answered> post(String path, Map<String, ?> body, Runnable givingUp) {
        var key = nextKey();
        var answered = failover.decided(TIMEOUT, node -> http.post(node, path, body, key));
        if (answered.isEmpty()) {
            givingUp.run();
            startAnew();
        }
        return answered;
    }

    /** Returns the first response, which may be a ticket; on timeout, releases everything and returns empty. */
    Optional<Answered> ask(String path, Map<String, ?> body) {
        var key = nextKey();
        last = node -> http.post(node, path, body, key);
        var answered = failover.answered(TIMEOUT, last);
        if (answered.isEmpty()) {
            startAnew();
        }
        return answered;
    }

    /** Resends the last request to this node, with the same idempotency key. */
    Reply repeatAt(String node) {
        return last.apply(node);
    }

    /** Returns the result of a wait; empty on timeout. */
    Optional<Answered> follow(String path) {
        return failover.decided(TIMEOUT, node -> http.get(node, path));
    }

    /** Reads from any node; empty on timeout. */
    Optional<Answered> look(String path) {
        return failover.answered(TIMEOUT, node -> http.get(node, path));
    }

    /** Releases everything, and continues with a new session. */
    void startAnew() {
        leave();
        session = opened();
    }

    /** Closes the session and confirms it, so that none of its requests can take effect later. */
    void leave() {
        var key = nextKey();
        var ended = failover.decided(
                TIMEOUT.multipliedBy(2), node -> http.delete(node, "/api/v1/sessions/" + session, key));
        assertThat(ended).as("the end of %s", name).isPresent();
    }

    private String opened() {
        return RetryingClient.openSession(new LocksApi(http), nodes, name, TTL);
    }

    private String nextKey() {
        return "%s-%s-%d".formatted(name, session.substring(0, 8), ++requests);
    }
}
