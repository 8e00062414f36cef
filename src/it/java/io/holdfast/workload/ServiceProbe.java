package io.holdfast.workload;

import io.holdfast.harness.HttpApi;
import io.holdfast.harness.Reply;
import io.holdfast.harness.Reply.Answered;
import io.holdfast.harness.Reply.Unavailable;
import io.holdfast.placement.HashSlots;
import io.holdfast.placement.SlotTable;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Sends a node one request of each kind, for every Raft group, without retries. */
public final class ServiceProbe implements AutoCloseable {

    public static final int DATA_GROUPS = 3;

    private static final String API = "/api/v1";
    private static final String CACHE = "prices";

    private final HttpApi http;

    /** @param timeout the time after which a request has failed */
    public ServiceProbe(Function<String, URI> urlOf, Duration timeout) {
        this(new HttpApi(urlOf, timeout));
    }

    /** Takes ownership of the client. */
    public ServiceProbe(HttpApi http) {
        this.http = http;
    }

    /** Creates the queues and the cache, and returns whether that succeeded. */
    public boolean createResources(String node) {
        return isSuccess(http.put(node, API + "/caches/" + CACHE, Map.of(), newKey()))
                && IntStream.range(0, DATA_GROUPS)
                        .allMatch(group -> isSuccess(http.put(node, queue(group), Map.of("shards", 1), newKey())));
    }

    public boolean isReady(String node) {
        return isSuccess(http.get(node, "/readyz"));
    }

    /** The leader of each group, beginning with the coordination group. An unknown leader is an empty string. */
    public List<String> leaders(String node) {
        return http.get(node, API + "/cluster") instanceof Answered status && status.status() == 200
                ? status.body()
                        .path("groups")
                        .valueStream()
                        .map(group -> group.path("leader").asString(""))
                        .toList()
                : List.of("");
    }

    /** Describes the requests that the node does not serve. */
    public List<String> unserved(String node) {
        return exceptions(node, ServiceProbe::isSuccess);
    }

    /** Describes the requests that the node neither serves nor rejects with 503. */
    public List<String> neitherServedNorRejected(String node) {
        return exceptions(
                node, reply -> isSuccess(reply) || (reply instanceof Unavailable(var why) && why.startsWith("503")));
    }

    private List<String> exceptions(String node, Predicate<Reply> isExpected) {
        var replies = new TreeMap<String, CompletableFuture<Reply>>();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            requests(node)
                    .forEach((name, request) -> replies.put(name, CompletableFuture.supplyAsync(request, threads)));
        }
        return replies.entrySet().stream()
                .filter(reply -> !isExpected.test(reply.getValue().join()))
                .map(reply -> "%s at %s: %s"
                        .formatted(reply.getKey(), node, reply.getValue().join()))
                .toList();
    }

    private Map<String, Supplier<Reply>> requests(String node) {
        var requests = new TreeMap<String, Supplier<Reply>>();
        var owner = Map.of("owner", "probe", "ttl", "10s");
        requests.put("acquire", () -> http.post(node, newLock() + "/acquire", owner, newKey()));
        requests.put("acquire behind a proxy", () -> http.postAsProxy(node, newLock() + "/acquire", owner, newKey()));
        requests.put("read a lock", () -> http.get(node, newLock()));
        for (int group = 0; group < DATA_GROUPS; group++) {
            var queue = queue(group);
            var entry = API + "/caches/" + CACHE + "/entries/" + nameIn(group, CACHE + "/", node + "-");
            requests.put("send and receive in data-" + group, () -> {
                var sent = http.post(node, queue + "/messages", Map.of("from", node), newKey());
                return isSuccess(sent) ? http.post(node, queue + "/receive", Map.of(), newKey()) : sent;
            });
            requests.put("put and get in data-" + group, () -> {
                var written = http.put(node, entry, Map.of("from", node), newKey());
                return isSuccess(written) ? http.get(node, entry) : written;
            });
        }
        return requests;
    }

    private static String queue(int group) {
        return API + "/queues/" + nameIn(group, "", "jobs");
    }

    /** Returns a name with this prefix that is placed in the data group. The scope is hashed with the name. */
    private static String nameIn(int group, String scope, String prefix) {
        var slots = SlotTable.striped(DATA_GROUPS);
        return IntStream.range(0, HashSlots.COUNT)
                .mapToObj(number -> prefix + number)
                .filter(name -> slots.group(HashSlots.of(scope + name, 0)) == group)
                .findFirst()
                .orElseThrow();
    }

    private static String newLock() {
        return API + "/locks/" + newKey();
    }

    private static String newKey() {
        return UUID.randomUUID().toString();
    }

    public static boolean isSuccess(Reply reply) {
        return reply instanceof Answered answer && answer.status() / 100 == 2;
    }

    @Override
    public void close() {
        http.close();
    }
}
