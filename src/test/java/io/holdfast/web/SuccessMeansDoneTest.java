package io.holdfast.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cluster.NotLeaderException;
import io.holdfast.testing.Eventually;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.web.server.LocalServerPort;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A client that checks only the status gets all that it has requested. The operations come from the API document, so a
 * new one fails these tests until it has a request here.
 */
@EdgeTest
class SuccessMeansDoneTest {

    private static final JsonNode API = JsonMapper.shared().readTree(Path.of("docs/openapi.json"));
    private static final Set<String> TAGS = Set.of("Locks", "Semaphores", "Elections", "Sessions", "Groups");
    private static final long HOUR = 3_600_000;

    /** The members that each acquisition needs. JSON is written with single quotes. */
    private static final Map<String, String> ACQUISITIONS = Map.of(
            "acquireLock", "'owner':'o'",
            "acquireLocks", "'owner':'o','locks':[{'name':'{name}'},{'name':'{name}.2'}]",
            "acquirePermits", "'owner':'o'",
            "campaign", "'candidate':'o'");

    private record Operation(String id, String path, JsonNode description) {

        boolean accepts(String member) {
            var schema = description.at("/requestBody/content/application~1json/schema/$ref");
            return API.at(schema.asString("#/none").substring(1))
                    .path("properties")
                    .has(member);
        }

        @Override
        public String toString() {
            return id;
        }
    }

    private final String name = UUID.randomUUID().toString();
    private final List<String> sessions = new ArrayList<>();
    private final InMemoryCoordinationGroup consensus;
    private final Http http;

    SuccessMeansDoneTest(@Autowired InMemoryCoordinationGroup consensus, @LocalServerPort int port) {
        this.consensus = consensus;
        this.http = new Http(port);
    }

    static Stream<Operation> mutations() {
        return API.path("paths")
                .propertyStream()
                .flatMap(path -> path.getValue()
                        .propertyStream()
                        .filter(method -> !method.getKey().equals("get"))
                        .map(Map.Entry::getValue)
                        .filter(operation ->
                                TAGS.contains(operation.at("/tags/0").asString()))
                        .map(operation ->
                                new Operation(operation.path("operationId").asString(), path.getKey(), operation)));
    }

    static Stream<Operation> waits() {
        return mutations()
                .filter(operation -> operation.accepts("wait")
                        || operation.description().path("responses").has("202"));
    }

    static Stream<Operation> leases() {
        // A release shares the schema of an extension, but refuses a lease.
        return mutations()
                .filter(operation ->
                        operation.accepts("lease") && !operation.id().equals("releaseLocks"));
    }

    @BeforeEach
    void defineSemaphore() {
        consensus.lead();
        http.put("/api/v1/semaphores/" + name, "{\"permits\":1}");
    }

    @AfterEach
    void endSessions() {
        consensus.lead();
        sessions.forEach(this::end);
    }

    @ParameterizedTest
    @MethodSource("waits")
    void waitWithoutPollEndsWithTheGrant(Operation operation) {
        var waiting = contend(operation, "");

        end(sessions.getFirst());

        assertThat(waiting.join().status()).isEqualTo(200);
        assertThat(waiting.join().string("state")).isIn("HELD", "LEADING");
    }

    @ParameterizedTest
    @MethodSource("waits")
    void waitWithoutPollFailsWhenItTimesOut(Operation operation) {
        var waiting = contend(operation, "");

        consensus.pass(180_000);

        assertThat(waiting.join().code()).isEqualTo("wait-timeout");
    }

    @ParameterizedTest
    @MethodSource("waits")
    void waitWithoutPollFailsWhenTheNodeStops(Operation operation) {
        var waiting = contend(operation, "");

        consensus.stop();

        assertThat(waiting.join().status()).isEqualTo(504);
        assertThat(waiting.join().code()).isEqualTo("outcome-unknown");
    }

    @ParameterizedTest
    @MethodSource("waits")
    void waitWithPollReturnsItsTicket(Operation operation) {
        assertThat(contend(operation, "?poll=0s").join().status()).isEqualTo(202);
    }

    @Test
    void waitMovesToTheNewLeaderUnderItsKey() {
        acquire("acquireLock", "");
        var waiting = queue(() -> post(operation("acquireLock").path(), "{'owner':'b','wait':'3m','ttl':'2s'}"));
        var key = consensus.submitted().getLast().key();

        try (var n2 = new FakeLeader("n2")) {
            consensus.follow(n2.clusterNode());
            consensus.failNext(() -> new NotLeaderException(n2.clusterNode()));

            assertThat(waiting.join().string("from")).isEqualTo("n2");
            assertThat(key).isNotNull();
            assertThat(n2.asked().getFirst().header(Api.IDEMPOTENCY_KEY)).isEqualTo(key.key());
        }
    }

    @ParameterizedTest
    @MethodSource("leases")
    void sessionWithoutATtlLastsAsLongAsItsLease(Operation operation) {
        assertThat(ttlAfterLease(operation, "")).isEqualTo(5 * HOUR);
    }

    @ParameterizedTest
    @MethodSource("leases")
    void leaseDoesNotProlongAChosenTtl(Operation operation) {
        assertThat(ttlAfterLease(operation, ",'ttl':'30s'")).isEqualTo(30_000);
    }

    /** Otherwise a client that is killed while it waits would stay in the queue. */
    @ParameterizedTest
    @ValueSource(strings = {"acquireLock", "acquirePermits"})
    void leaseProlongsTheSessionOnlyOnceItsGrantIsClaimed(String id) {
        var holder = acquire(id, "");
        var path = operation(id).path();
        var waiter = post(path + "?poll=0s", "{'owner':'b','wait':'3m','lease':'1h'}");
        sessions.add(waiter.string("session"));
        end(holder.string("session"));
        assertThat(ttlOf(waiter)).isEqualTo(30_000);

        var tickets = id.equals("acquireLock") ? "tickets/" : "semaphores/" + name + "/tickets/";
        http.get("/api/v1/" + tickets + waiter.string("ticket"));

        assertThat(ttlOf(waiter)).isEqualTo(HOUR);
    }

    @Test
    void plainBatchFailsIfOneOperationDoes() {
        var session = acquire("acquireLock", "").string("session");
        var batch = "{'operations':[{'lock':'{name}.free','acquire':{'session':'%1$s'}},"
                + "{'lock':'{name}','acquire':{'session':'%1$s','wait':'%2$s'}}]}";

        var waiting = post("/api/v1/locks/batch", batch.formatted(session, "1m"));
        assertThat(waiting.status()).isEqualTo(400);
        assertThat(waiting.detail()).contains("acquire-all", "poll");
        assertThat(http.get("/api/v1/locks/" + name + ".free").string("state")).isEqualTo("FREE");

        var failed = post("/api/v1/locks/batch", batch.formatted(session, "0s"));
        assertThat(failed.code()).isEqualTo("batch-incomplete");
        assertThat(failed.detail()).startsWith("operations[1] failed");
        assertThat(failed.json().at("/results/0/held/state").asString()).isEqualTo("HELD");
        assertThat(failed.json().at("/results/1/problem/code").asString()).isEqualTo("lock-held");
    }

    /** Requests a lease of five hours with the operation, and returns the ttl of the implicit session. */
    private long ttlAfterLease(Operation operation, String ttl) {
        if (ACQUISITIONS.containsKey(operation.id())) {
            var held = acquire(operation.id(), ttl + ",'lease':'5h'");
            assertThat(held.json().path("ttlMillis").asLong()).isEqualTo(ttlOf(held));
            return ttlOf(held);
        }
        var held = acquire(operation.id().replace("extend", "acquire"), ttl);
        var token = held.json().findValue("token").asString();
        var hold = operation.accepts("locks") ? "'locks':[{'name':'{name}','token':'%s'}]" : "'token':'%s'";
        var extended = post(
                operation.path(),
                "{'session':'" + held.string("session") + "','lease':'5h'," + hold.formatted(token) + "}");
        assertThat(extended.status()).as(extended.text()).isEqualTo(200);
        return ttlOf(held);
    }

    /** Lets the first session hold the resource, and returns once the operation has queued behind it. */
    private CompletableFuture<Http.Answer> contend(Operation operation, String query) {
        String members;
        if (operation.id().equals("convertLock")) {
            acquire("acquireLock", ",'mode':'S'");
            var reader = acquire("acquireLock", ",'mode':'S'");
            members =
                    "'to':'X','session':'%s','token':'%s'".formatted(reader.string("session"), reader.string("token"));
        } else {
            acquire(operation.id(), "");
            members = ACQUISITIONS.get(operation.id());
        }
        return queue(() -> post(operation.path() + query, "{'wait':'3m'," + members + "}"));
    }

    private CompletableFuture<Http.Answer> queue(Supplier<Http.Answer> request) {
        long before = queued();
        var answer = CompletableFuture.supplyAsync(request, Thread::startVirtualThread);
        Eventually.until(() -> queued() > before || answer.isDone(), "the request was not submitted");
        return answer;
    }

    private long queued() {
        return consensus.submitted().stream()
                .filter(request -> request.command().toString().contains(name))
                .count();
    }

    private Http.Answer acquire(String id, String members) {
        assertThat(ACQUISITIONS).as("the requests of this test").containsKey(id);
        var held = post(operation(id).path(), "{" + ACQUISITIONS.get(id) + members + "}");
        assertThat(held.status()).as(held.text()).isEqualTo(200);
        sessions.add(held.string("session"));
        return held;
    }

    private static Operation operation(String id) {
        return mutations().filter(each -> each.id().equals(id)).findFirst().orElseThrow();
    }

    private long ttlOf(Http.Answer answer) {
        return http.get("/api/v1/sessions/" + answer.string("session"))
                .json()
                .path("ttlMillis")
                .asLong();
    }

    private void end(String session) {
        http.delete("/api/v1/sessions/" + session);
    }

    private Http.Answer post(String path, String json) {
        return http.post(
                path.replace("{name}", name), json.replace("{name}", name).replace('\'', '"'));
    }
}
