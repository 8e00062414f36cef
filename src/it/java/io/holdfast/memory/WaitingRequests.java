package io.holdfast.memory;

import static io.holdfast.memory.RawRequest.get;
import static io.holdfast.memory.RawRequest.post;
import static io.holdfast.memory.RawRequest.put;
import static java.util.Map.entry;

import java.util.Map;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/** For each operation that can wait, requests that do. Each kind waits for a resource of its own. */
final class WaitingRequests {

    private final SmallNode node;
    private final String holder;
    private final String waiter;

    WaitingRequests(SmallNode node) {
        this.node = node;
        this.holder = node.openSession();
        this.waiter = node.openSession();
    }

    /** By the id of the operation: prepares what its requests wait for, and returns them by their number. */
    Map<String, Supplier<IntFunction<RawRequest>>> byOperation() {
        return Map.ofEntries(
                entry("acquireLock", () -> acquisitions(held("locks/one/acquire", "owner"), "owner", "")),
                entry("acquireLocks", this::multipleLocks),
                entry("convertLock", this::conversions),
                entry("batchLocks", this::batches),
                entry("getTicket", () -> tickets("locks/polled/acquire", "owner", "tickets/")),
                entry("acquirePermits", () -> acquisitions(held(semaphore("one"), "owner"), "owner", "")),
                entry("getPermitTicket", () -> tickets(semaphore("polled"), "owner", "semaphores/polled/tickets/")),
                entry("campaign", () -> acquisitions(held("elections/one/campaign", "candidate"), "candidate", "")),
                entry(
                        "getCandidacy",
                        () -> tickets("elections/polled/campaign", "candidate", "elections/polled/tickets/")),
                entry("getElection", () -> watches("elections/watched?", "version")),
                entry("getGroup", () -> watches("groups/watched?", "version")),
                entry("receiveMessages", this::receives),
                entry("getCacheEntry", this::fills),
                entry("getCacheView", this::views),
                entry("listCacheEvents", () -> same(get(cache() + "/events?wait=45s"))),
                entry("listSessionEvents", () -> same(get("sessions/" + node.openSession() + "/events?wait=45s"))),
                entry("listEvents", () -> same(get("events?prefix=quiet&wait=45s"))));
    }

    /** Ends the waits that outlast their connections. */
    void cancelAll() {
        node.succeed(RawRequest.of("DELETE", "sessions/" + waiter, ""));
    }

    private static IntFunction<RawRequest> same(RawRequest request) {
        return _ -> request;
    }

    private String held(String path, String role) {
        node.succeed(post(path, "{\"session\":\"%s\",\"%s\":\"holder\"}".formatted(holder, role)));
        return path;
    }

    private String acquisition(String role, int number, String more) {
        return "{\"session\":\"%s\",\"%s\":\"o%d\",\"wait\":\"5m\"%s}".formatted(waiter, role, number, more);
    }

    private IntFunction<RawRequest> acquisitions(String path, String role, String more) {
        return number -> post(path + "?poll=45s", acquisition(role, number, more));
    }

    private IntFunction<RawRequest> multipleLocks() {
        held("locks/several/acquire", "owner");
        return acquisitions("locks/acquire-all", "owner", ",\"locks\":[{\"name\":\"several\"}]");
    }

    /** Retries of one conversion, since two upgrades of a lock would be a deadlock. */
    private IntFunction<RawRequest> conversions() {
        var shared = "{\"session\":\"%s\",\"mode\":\"S\"}";
        node.succeed(post("locks/shared/acquire", shared.formatted(holder)));
        var token = node.field("token", post("locks/shared/acquire", shared.formatted(waiter)));
        var upgrade = "{\"session\":\"%s\",\"token\":\"%s\",\"to\":\"X\",\"wait\":\"5m\"}".formatted(waiter, token);
        return same(post("locks/shared/convert?poll=45s", upgrade).with("Idempotency-Key: upgrade"));
    }

    private IntFunction<RawRequest> batches() {
        held("locks/batched/acquire", "owner");
        var batch = "{\"poll\":\"1s\",\"operations\":[{\"lock\":\"batched\",\"acquire\":%s}]}";
        return number -> post("locks/batch", batch.formatted(acquisition("owner", number, "")));
    }

    private IntFunction<RawRequest> tickets(String path, String role, String tickets) {
        var ticket = node.field("ticket", post(held(path, role) + "?poll=0s", acquisition(role, 0, "")));
        return same(get(tickets + ticket + "?wait=45s"));
    }

    private String semaphore(String name) {
        node.succeed(put("semaphores/" + name, "{\"permits\":1}"));
        return "semaphores/" + name + "/acquire";
    }

    private IntFunction<RawRequest> watches(String path, String version) {
        return same(get(path + "wait=45s&after=" + node.field(version, get(path))));
    }

    private IntFunction<RawRequest> receives() {
        node.succeed(put("queues/idle", "{}"));
        return same(post("queues/idle/receive", "{\"wait\":\"20s\"}"));
    }

    private String cache() {
        node.succeed(put("caches/idle", "{}"));
        return "caches/idle";
    }

    /** The first of these gets the lease to fill the entry, and the others wait for it. */
    private IntFunction<RawRequest> fills() {
        return same(get(cache() + "/entries/filled").with("Prefer: wait=30"));
    }

    /** Distinct prefixes share no reads. */
    private IntFunction<RawRequest> views() {
        var state = node.field("state", get(cache() + "/view?prefix=none"));
        return number -> get("caches/idle/view?wait=45s&after=" + state + "&prefix=none" + number);
    }
}
