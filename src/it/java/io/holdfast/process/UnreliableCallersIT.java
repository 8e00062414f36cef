package io.holdfast.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.fixture.Lane;
import io.holdfast.harness.ClientAccess;
import io.holdfast.harness.ClusterPlan;
import io.holdfast.harness.FailureArtifacts;
import io.holdfast.harness.HttpApi;
import io.holdfast.harness.ProcessCluster;
import io.holdfast.harness.Reply;
import io.holdfast.harness.Reply.Answered;
import io.holdfast.harness.ServiceGap;
import io.holdfast.harness.Stalls;
import io.holdfast.placement.Placement;
import io.holdfast.security.FakeIssuer;
import io.holdfast.testing.Authority;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.NeedsRedis;
import io.holdfast.testing.ProveOnly;
import io.holdfast.testing.RedisServer;
import io.holdfast.workload.ServiceProbe;
import io.holdfast.workload.UnreliableCallers;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import tools.jackson.databind.JsonNode;

/**
 * A caller is never evidence against a node. One follower gets only requests that are abandoned or damaged, while the other
 * serves the same routes. The protocols take turns, because a success over one would outweigh the failures over the other.
 */
@NeedsRedis
@Timeout(600)
@Tag(Lane.FAULTS)
class UnreliableCallersIT {

    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    /** A verdict takes 20 s. */
    private static final Duration TRAFFIC = Duration.ofSeconds(30);

    /** Shorter than the 6 s after which a failure or a success is no longer compared. */
    private static final Duration INTERVAL = Duration.ofSeconds(2);

    /** A longer stall of the machine can make a node slow, or cause an election. */
    private static final Duration STALL_MAX = Duration.ofSeconds(1);

    private static final int LONG_WAIT_SECONDS = 45;

    private static final String API = "/api/v1";
    private static final String ADMIN_KEY = "hf_00000000000000aa_" + "A".repeat(43);
    private static final Call UPLOAD = new Call("PUT", "/caches/plain/entries/UNIQUE", "{}");
    private static final Call MALFORMED = new Call("POST", "/queues/quiet/receive", "{}");
    private static final Call MISS = new Call("GET", "/caches/backed/entries/UNIQUE", "");
    private static final FakeIssuer ISSUER = new FakeIssuer();

    @RegisterExtension
    static final FailureArtifacts ARTIFACTS = new FailureArtifacts();

    private static RedisServer redis;
    private static ProcessCluster cluster;
    private static ClientAccess access;
    private static HttpApi api;
    private static String session;
    private static String ticket;
    private static List<String> invalidTokens;

    /** A request in which {@code UNIQUE} stands for a new name each time. */
    private record Call(String method, String path, String body, String... headers) {

        HttpRequest to(String node) {
            var name = UUID.randomUUID().toString();
            var request = access.request(cluster.url(node).resolve(API + path.replace("UNIQUE", name)))
                    .method(
                            method,
                            body.isEmpty()
                                    ? BodyPublishers.noBody()
                                    : BodyPublishers.ofString(body.replace("UNIQUE", name)))
                    .header("Content-Type", "application/json");
            for (int i = 0; i < headers.length; i += 2) {
                request.setHeader(headers[i], headers[i + 1]);
            }
            return request.build();
        }
    }

    @BeforeAll
    static void open(@TempDir Path directory) throws IOException {
        redis = new RedisServer(directory.resolve("redis"));
        var token = ISSUER.token(ISSUER.newKey("known"), "admin");
        invalidTokens = Stream.of("known", "unknown")
                .map(id -> ISSUER.token(FakeIssuer.key(id), "admin"))
                .toList();
        ISSUER.start();
        var authority = Authority.of(directory.resolve("tls"), "n1,127.0.0.1", "n2,127.0.0.1", "n3,127.0.0.1");
        access = new ClientAccess(authority.trusted(), token);
        cluster = ARTIFACTS.of(ProcessCluster.open(ClusterPlan.of("unreliable-callers", 3)
                .watchedBy(access.with(ADMIN_KEY))
                .with("holdfast.data-groups", 3)
                .with("holdfast.raft.election-timeout-min", "3s")
                .with("holdfast.raft.election-timeout-max", "4s")
                .with("holdfast.security.authentication", "required")
                .with("holdfast.security.cluster-secret", "a".repeat(64))
                .with("holdfast.security.admin-key", ADMIN_KEY)
                .with("spring.security.oauth2.resourceserver.jwt.audiences", "holdfast")
                .with("spring.security.oauth2.resourceserver.jwt.issuer-uri", ISSUER.uri())
                .with("holdfast.cache.redis.enabled", true)
                .with("spring.data.redis.host", "127.0.0.1")
                .with("spring.data.redis.port", redis.port())
                .withPeerTls(authority)
                .with("server.ssl.bundle", "node")
                .with("server.http2.enabled", true)));
        api = new HttpApi(cluster::url, Duration.ofSeconds(10), access);
        createResources();
    }

    private static void createResources() {
        session = post("/sessions", Map.of("ttl", "10m")).path("session").asString();
        put("/semaphores/busy", Map.of("permits", 1));
        put("/semaphores/free", Map.of("permits", 1_000));
        post("/semaphores/busy/acquire", Map.of("owner", "holder", "session", session));
        post("/elections/busy/campaign", Map.of("candidate", "holder", "session", session));
        post("/locks/busy/acquire", Map.of("owner", "holder", "session", session));
        ticket = post("/locks/busy/acquire?poll=0s", Map.of("owner", "waiter", "session", session, "wait", "10m"))
                .path("ticket")
                .asString();
        put("/queues/quiet", Map.of());
        put("/caches/plain", Map.of());
        put("/caches/plain/entries/large", Map.of("text", "x".repeat(900_000)));
        put("/caches/backed", Map.of("backing", "redis"));
        // A miss is looked up in Redis only after its data group has written there.
        for (int i = 0; i < 30; i++) {
            put("/caches/backed/entries/" + i, Map.of());
        }
    }

    @AfterAll
    static void close() {
        try (var _ = redis;
                var _ = api) {
            ISSUER.stop();
        }
    }

    @Test
    void noNodeBecomesImpairedAndNoLeaderChanges() throws Exception {
        assertNoImpairmentAndNoLeaderChange(HttpClient.Version.HTTP_2);
    }

    @Test
    @ProveOnly
    void noNodeBecomesImpairedAndNoLeaderChangesOverHttp1() throws Exception {
        assertNoImpairmentAndNoLeaderChange(HttpClient.Version.HTTP_1_1);
    }

    private void assertNoImpairmentAndNoLeaderChange(HttpClient.Version version) throws Exception {
        var preferred = Placement.onAll(3, cluster.names()).leaders();
        var before = Eventually.until(
                TIMEOUT,
                "the preferred leaders of the data groups",
                UnreliableCallersIT::leaderships,
                groups -> groups.stream().skip(1).map(Leadership::node).toList().equals(preferred));
        var followers = cluster.namesWithout(before.getFirst().node());
        var logged = cluster.names().stream()
                .map(node -> cluster.logs(node).length())
                .toList();
        long lookups = redisLookups();
        int fetches = ISSUER.requests();
        long from = System.nanoTime();

        try (var stalls = new Stalls()) {
            sendTraffic(version, followers.getFirst(), followers.getLast());

            assertThat(redisLookups()).isGreaterThan(lookups);
            assertThat(ISSUER.requests()).isGreaterThan(fetches);
            Stalls.assertOrSkip(stalls.worst(new ServiceGap(from, System.nanoTime())), STALL_MAX, () -> {
                for (int i = 0; i < logged.size(); i++) {
                    var log = cluster.logs(cluster.names().get(i)).substring(logged.get(i));
                    assertThat(log).doesNotContain("service=IMPAIRED", " ERROR ");
                }
                assertThat(leaderships()).isEqualTo(before);
            });
        }
    }

    /** Otherwise a client that cancels its polls would reach the limit of its principal. */
    @ParameterizedTest
    @EnumSource
    void abandonedRequestsEndLongBeforeTheirTimeout(HttpClient.Version version) throws Exception {
        var follower = cluster.namesWithout(leaderships().getFirst().node()).getFirst();
        var wait = "wait=" + LONG_WAIT_SECONDS + "s";
        var sessionPoll = new Call("GET", "/sessions/" + session + "/events?types=lock.lost&" + wait, "");
        var cachePoll = new Call("GET", "/caches/plain/events?" + wait, "");
        var calls = Stream.of(polls("busy", LONG_WAIT_SECONDS), List.of(sessionPoll, cachePoll))
                .flatMap(List::stream)
                .toList();

        try (var callers = new UnreliableCallers(cluster.url(follower), access, version);
                var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var abandoned = calls.stream()
                    .map(call -> threads.submit(() -> callers.abandon(call.to(follower), INTERVAL)))
                    .toList();
            int waited = 0;
            for (var result : abandoned) {
                waited += result.get() ? 1 : 0;
            }
            // The first miss gets a lease at once, and the campaign can end the watch of the election.
            assertThat(waited).isGreaterThanOrEqualTo(calls.size() - 2);

            Eventually.until(
                    Duration.ofSeconds(LONG_WAIT_SECONDS / 2),
                    "no request to be in progress",
                    UnreliableCallersIT::requestsInProgress,
                    count -> count == 0);
        }
    }

    /** Omits the requests for the metric. */
    private static int requestsInProgress() {
        return cluster.names().stream()
                .map(node -> succeed(_ -> api.get(node, "/actuator/metrics/holdfast.http.requests.under.way")))
                .mapToInt(metric -> metric.requiredAt("/measurements/0/value").asInt() - 1)
                .sum();
    }

    /** One request of each kind that can wait. Those for the resources named {@code busy} do. */
    private static List<Call> polls(String name, int seconds) {
        var wait = "wait=" + seconds + "s";
        var owner = """
                "owner": "UNIQUE", "ttl": "5s", "wait": "%ds"}""".formatted(seconds);
        var election = get("/elections/busy").path("version").asString();
        var group = get("/groups/busy").path("version").asString();
        var view = get("/caches/plain/view?prefix=none").path("state").asString();
        return List.of(
                new Call("POST", "/locks/" + name + "/acquire", "{" + owner),
                new Call("POST", "/locks/acquire-all", "{\"locks\": [{\"name\": \"" + name + "\"}], " + owner),
                new Call("POST", "/semaphores/" + name.replace("UNIQUE", "free") + "/acquire", "{" + owner),
                new Call("POST", "/elections/" + name + "/campaign", "{" + owner.replace("owner", "candidate")),
                new Call("POST", "/queues/quiet/receive?" + wait, "{}"),
                new Call("GET", "/tickets/" + ticket + "?" + wait, ""),
                new Call("GET", "/elections/busy?after=" + election + "&" + wait, ""),
                new Call("GET", "/groups/busy?after=" + group + "&" + wait, ""),
                new Call("GET", "/events?prefix=none&" + wait, ""),
                new Call("GET", "/caches/plain/view?prefix=none&after=" + view + "&" + wait, ""),
                new Call("GET", "/caches/backed/entries/" + name, "", "Prefer", "wait=" + seconds));
    }

    private static Call login(String token) {
        return new Call("GET", "/me", "", "Authorization", "Bearer " + token);
    }

    private static List<Call> downloads() {
        return List.of(
                new Call("GET", "/caches/plain/entries/large", ""),
                new Call("GET", "/events", "", "Accept", "text/event-stream"),
                new Call("GET", "/caches/plain/events", "", "Accept", "text/event-stream"),
                new Call("GET", "/sessions/" + session + "/events", "", "Accept", "text/event-stream"));
    }

    private static void sendTraffic(HttpClient.Version version, String victim, String control) throws Exception {
        try (var callers = new UnreliableCallers(cluster.url(victim), access, version);
                var client = access.client().version(version).build()) {
            var steps = new LinkedHashMap<String, Step>();
            Stream.of(polls("UNIQUE", 0), downloads(), List.of(UPLOAD))
                    .flatMap(List::stream)
                    .forEach(call -> steps.put("serve " + call.path(), () -> isServed(client, call.to(control))));
            for (var call : polls("busy", 4)) {
                steps.put("abandon " + call.path(), () -> callers.abandon(call.to(victim), INTERVAL.dividedBy(2)));
            }
            for (var call : downloads()) {
                steps.put("cut off " + call.path(), () -> callers.cutOffDownload(call.to(victim)));
            }
            steps.put("cut off an upload", () -> callers.cutOffUpload(UPLOAD.to(victim)));
            steps.put("send malformed requests", () -> callers.malform(MALFORMED.to(victim)));
            steps.put("abandon requests that need Redis or the issuer", () -> {
                callers.abandonAtOnce(MISS.to(victim));
                for (var token : invalidTokens) {
                    callers.abandonAtOnce(login(token).to(victim));
                }
                callers.abandonOnCall(MISS.to(victim), UnreliableCallersIT::redisLookups);
                callers.abandonOnCall(login(invalidTokens.getLast()).to(victim), ISSUER::requests);
                return true; // Redis and the issuer count their calls
            });
            repeatConcurrently(steps);
        }
    }

    private static boolean isServed(HttpClient client, HttpRequest request) throws IOException, InterruptedException {
        var response = client.send(request, BodyHandlers.ofInputStream());
        response.body().close();
        assertThat(response.version()).isEqualTo(client.version());
        return response.statusCode() < 300
                || response.headers().firstValue("Fill-Lease").isPresent();
    }

    private interface Step {

        /** Returns whether the step went as its name says. */
        boolean run() throws IOException, InterruptedException;
    }

    private static void repeatConcurrently(Map<String, Step> steps) throws Exception {
        var end = Instant.now().plus(TRAFFIC);
        var results = new LinkedHashMap<String, Future<Boolean>>();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            steps.forEach((name, step) -> results.put(name, threads.submit(() -> {
                boolean hasSucceeded = false;
                while (Instant.now().isBefore(end)) {
                    hasSucceeded |= step.run();
                    Thread.sleep(INTERVAL);
                }
                return hasSucceeded;
            })));
        }
        assertThat(results)
                .allSatisfy((name, result) -> assertThat(result)
                        .as(name)
                        .succeedsWithin(Duration.ZERO)
                        .isEqualTo(true));
    }

    private record Leadership(String node, long term) {}

    /** Begins with the coordination group. */
    private static List<Leadership> leaderships() {
        return get("/cluster")
                .path("groups")
                .valueStream()
                .map(group -> new Leadership(
                        group.path("leader").asString(""),
                        group.required("term").asLong()))
                .toList();
    }

    private static long redisLookups() {
        var statistics = redis.call(commands -> commands.info("commandstats"));
        return Long.parseLong(statistics.replaceFirst("(?s).*cmdstat_hgetall:calls=(\\d+).*|.*", "0$1"));
    }

    private static JsonNode get(String path) {
        return succeed(_ -> api.get("n1", API + path));
    }

    private static JsonNode post(String path, Map<String, ?> body) {
        return succeed(key -> api.post("n1", API + path, body, key));
    }

    private static void put(String path, Map<String, ?> body) {
        succeed(key -> api.put("n1", API + path, body, key));
    }

    private static JsonNode succeed(Function<String, Reply> request) {
        var key = UUID.randomUUID().toString();
        return ((Answered) Eventually.until(TIMEOUT, "a success", () -> request.apply(key), ServiceProbe::isSuccess))
                .body();
    }
}
