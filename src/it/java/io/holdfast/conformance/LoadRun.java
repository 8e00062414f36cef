package io.holdfast.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.conformance.LoadCell.Ending;
import io.holdfast.conformance.LoadCell.Meanwhile;
import io.holdfast.fixture.ConcurrentChecks.Check;
import io.holdfast.testing.SpeedBound;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Runs one cell of the load table in a cache of its own. Each loader runs until this class ends it, so loads proceed in
 * rounds, whatever the speed of the machine.
 */
final class LoadRun {

    static final Duration CACHE_TIMEOUT = Duration.ofSeconds(5);

    private static final Duration LEASE = Duration.ofSeconds(10);

    /** Less than a caller would wait for an abandoned lease or an unavailable cache. */
    private static final Duration PROMPTLY = Duration.ofSeconds(4);

    /** The size of the cache that refuses loaded values, which are padded to exceed it. */
    private static final int SMALL_BYTES = 1_000;

    /** Lets callers reach the cluster, and a stampede become visible. */
    private static final Duration PAUSE = Duration.ofMillis(400);

    private static final int CALLERS = 20;

    /** The column {@link Meanwhile#INVALIDATIONS}. It begins with a purge, which the leader cannot match with a lease. */
    private static final List<Meanwhile> INVALIDATIONS =
            List.of(Meanwhile.PURGE, Meanwhile.PURGE, Meanwhile.DELETE, Meanwhile.DELETE, Meanwhile.CLEAR);

    /** After this many failed loads, all callers may load at once. */
    private static final int FAILURES_MAX = 2;

    private static final String KEY = "k";
    private static final String ABSENT = "absent";

    /** The starter's own tag, which its cached methods cannot change. */
    private static final List<String> TAGS = List.of("spring");

    /** The two processes of an adapter that all cells share. */
    record Clients(Adapter adapter, List<AdapterProcess> processes) {}

    private static final class Caller {
        final String id = UUID.randomUUID().toString();
        final AdapterProcess process;

        /** The results that it may get from the cache: those that were not replaced before its call. */
        final List<String> acceptable;

        /** The running loader. */
        @Nullable
        JsonNode task;

        /** What the database held when its loader began. */
        @Nullable
        String read;

        /** What its own loader has produced. */
        @Nullable
        String own;

        /** A value, or the code of an error. */
        @Nullable
        String result;

        Caller(AdapterProcess process, String current) {
            this.process = process;
            acceptable = new ArrayList<>(List.of(current));
        }

        boolean isWaiting() {
            return task == null && result == null;
        }

        @Override
        public String toString() {
            return task != null ? "loading" : result == null ? "waiting" : result;
        }
    }

    private final ConformanceCluster cluster;
    private final FaultyProxies proxies;
    private final Clients clients;
    private final Ending ending;
    private final Meanwhile meanwhile;
    private final String name = "load" + UUID.randomUUID().toString().substring(0, 8);
    private final List<Caller> callers = new ArrayList<>();
    private String current;
    private int invalidations;
    private int loads;
    private int failedLoads;
    private int loadsBeforeFailures;
    private int concurrentLoadsMax;
    private Duration longestDelay = Duration.ZERO;

    LoadRun(ConformanceCluster cluster, FaultyProxies proxies, Clients clients, LoadCell cell) {
        this.cluster = cluster;
        this.proxies = proxies;
        this.clients = clients;
        ending = cell.ending();
        meanwhile = cell.meanwhile();
        current = ending == Ending.NOTHING ? ABSENT : "loaded-before";
    }

    /**
     * @param firstProcess the process of the first caller. It is killed in the row {@link Ending#KILLED}. In the row
     *     {@link Ending#UNREACHABLE}, it has all callers, and uses the proxies and {@link #CACHE_TIMEOUT}
     */
    void run(AdapterProcess firstProcess, Check changeLeader) throws Exception {
        prepare();
        var first = beginFirstLoad(firstProcess);
        if (ending != Ending.UNREACHABLE) {
            callUpTo(CALLERS / 2, clients.processes());
        }
        if (ending == Ending.STALE) {
            awaitPromptly("the stale value during the load", Duration.ZERO, () -> waiting() == 0);
        }
        interfere(meanwhile == Meanwhile.INVALIDATIONS ? INVALIDATIONS.getFirst() : meanwhile, changeLeader);
        if (ending == Ending.UNREACHABLE) {
            loadDuringOutage(first);
        } else {
            callUpTo(CALLERS, clients.processes());
            loadInRounds(first);
        }
        callers.forEach(this::checkResult);
        assertThat(loads).as("loads").isLessThanOrEqualTo(callers.size());
        assertThat(loadsBeforeFailures).as("loads before two have failed").isLessThanOrEqualTo(loadsMax());
        new SpeedBound(
                        "the longest delay in " + clients.adapter().name() + " " + new LoadCell(ending, meanwhile),
                        PROMPTLY)
                .check(longestDelay);
    }

    private void prepare() throws Exception {
        if (ending == Ending.STALE) {
            cluster.require("PUT", "caches/" + name, Map.of("ttl", "1ms", "staleWhileRevalidate", "1h"));
            write(current);
        }
        cluster.require("PUT", "caches/" + name, ending == Ending.REFUSED ? Map.of("maxBytes", SMALL_BYTES) : Map.of());
    }

    /** Repeats the call while the entry is still fresh, or the short timeout expires on a busy machine. */
    private Caller beginFirstLoad(AdapterProcess process) throws Exception {
        long end = System.nanoTime() + AdapterProcess.TIMEOUT.toNanos();
        while (true) {
            var first = call(process);
            await("the first load", () -> !first.isWaiting());
            if (first.task != null) {
                return first;
            }
            assertThat(end - System.nanoTime())
                    .as("the time left after the result %s", first)
                    .isPositive();
            callers.clear();
        }
    }

    private void interfere(Meanwhile event, Check changeLeader) throws Exception {
        if (event.changesTheValue()) {
            current = event == Meanwhile.WRITE ? "written" : "loaded-after-" + ++invalidations;
            callers.forEach(caller -> caller.acceptable.add(current));
        }
        switch (event) {
            case NOTHING, INVALIDATIONS -> {}
            case WRITE -> write(current);
            case DELETE -> cluster.require("DELETE", "caches/" + name + "/entries/" + KEY, Map.of());
            case PURGE -> cluster.require("POST", "caches/" + name + "/purge", Map.of("tags", TAGS));
            case CLEAR -> cluster.require("POST", "caches/" + name + "/clear", Map.of());
            case LEADER_CHANGE -> changeLeader.run();
        }
    }

    private void loadInRounds(Caller first) throws Exception {
        var expiry = ending == Ending.KILLED ? LEASE : Duration.ZERO;
        if (meanwhile == Meanwhile.INVALIDATIONS) {
            invalidateFurtherLoads(first, expiry);
        } else if (meanwhile == Meanwhile.DELETE) {
            awaitPromptly("a load after the delete", Duration.ZERO, () -> loads > 1);
        } else if (meanwhile == Meanwhile.LEADER_CHANGE && ending != Ending.STALE) {
            awaitPromptly("a load at the new leader", LEASE, () -> loads > 1);
        }
        for (int round = 1; callers.stream().anyMatch(caller -> caller.result == null); round++) {
            if (round == waitsMax() + 1) {
                // On a busy machine, some callers miss the time in which all get a lease.
                var late = Instant.now().plus(PROMPTLY);
                awaitPromptly(
                        "a load by every caller",
                        Duration.ZERO,
                        () -> waiting() == 0
                                || (concurrentLoadsMax > 2 && Instant.now().isAfter(late)));
            }
            finishRunningLoads(first);
            awaitNextLoad(expiry);
        }
    }

    /** Ends each outdated load, and invalidates the next one while it runs. New callers replace those that are served. */
    private void invalidateFurtherLoads(Caller first, Duration expiry) throws Exception {
        boolean loadsSucceed = ending.succeedsAtOnce() || ending.failsOnce();
        for (var event : INVALIDATIONS.subList(1, INVALIDATIONS.size())) {
            finishLoads(
                    loading().stream()
                            .filter(caller -> !current.equals(caller.read))
                            .toList(),
                    first);
            awaitNextLoad(expiry);
            interfere(event, () -> {});
            if (loadsSucceed) {
                callUpTo(callers.size() + CALLERS - (int) waiting(), clients.processes());
            }
        }
        if (loadsSucceed) {
            awaitPromptly(
                    "a result from another caller's outdated load",
                    Duration.ZERO,
                    () -> callers.stream().anyMatch(caller -> caller.result != null && caller.own == null));
        }
    }

    private void awaitNextLoad(Duration expiry) throws InterruptedException {
        awaitPromptly(
                "the next load or the results",
                expiry,
                () -> waiting() == 0 || !loading().isEmpty());
        pause();
    }

    /** Overlapping loads count as one. If the time of the second lease is unknown, they may fall into two rounds. */
    private int waitsMax() {
        boolean mayOverlap = switch (meanwhile) {
            case NOTHING, WRITE, DELETE, PURGE -> ending == Ending.STALE;
            case CLEAR, INVALIDATIONS, LEADER_CHANGE -> true;
        };
        return mayOverlap ? FAILURES_MAX + 1 : FAILURES_MAX;
    }

    /** A new leader may pass its role on to the preferred node, which makes the second lease void too. */
    private int loadsMax() {
        return switch (meanwhile) {
            case NOTHING -> ending.succeedsAtOnce() ? 1 : FAILURES_MAX;
            case WRITE -> 1;
            case DELETE, PURGE, CLEAR -> 2;
            case INVALIDATIONS -> INVALIDATIONS.size() + 1;
            case LEADER_CHANGE -> 3;
        };
    }

    private void loadDuringOutage(Caller first) throws Exception {
        var step = Map.of("proxy", "respond", "match", " caches/" + name, "status", 503, "code", "no-leader");
        var outage = new ProxyFault(JsonPatterns.object(step));
        proxies.add(outage);
        failedLoads = FAILURES_MAX; // without the cluster, every caller loads
        callUpTo(CALLERS, List.of(first.process));
        awaitPromptly("the timeout", CACHE_TIMEOUT, () -> waiting() == 0);
        finishRunningLoads(first);
        callAndLoad(first.process, Duration.ZERO);
        outage.heal();
        long end = System.nanoTime() + AdapterProcess.TIMEOUT.toNanos();
        // The first caller could not return its lease.
        while (!isHit(callAndLoad(first.process, LEASE))) {
            assertThat(end - System.nanoTime())
                    .as("the time left for a hit after the outage")
                    .isPositive();
            Thread.sleep(PAUSE);
        }
    }

    private Caller callAndLoad(AdapterProcess process, Duration expected) throws Exception {
        var caller = call(process);
        awaitPromptly("a single call", expected, () -> !caller.isWaiting());
        finishRunningLoads(null);
        return caller;
    }

    private boolean isHit(Caller caller) {
        return caller.own == null && current.equals(caller.result);
    }

    private void finishRunningLoads(@Nullable Caller first) throws Exception {
        finishLoads(loading(), first);
    }

    private void finishLoads(List<Caller> running, @Nullable Caller first) throws Exception {
        for (var caller : running) {
            finish(caller, ending.failsOnce() && !caller.equals(first) ? Ending.VALUE : ending);
        }
        awaitPromptly(
                "the results of the loaders",
                Duration.ZERO,
                () -> running.stream().allMatch(it -> it.result != null));
    }

    private void finish(Caller caller, Ending outcome) throws Exception {
        var value = caller.read;
        failedLoads += outcome.succeedsAtOnce() ? 0 : 1;
        var call = new HashMap<String, Object>(Map.of("task", caller.task));
        caller.task = null;
        switch (outcome) {
            case KILLED -> {
                caller.own = caller.result = "killed";
                caller.process.close();
                return;
            }
            case CANCELLED -> {
                caller.own = "cancelled";
                caller.process.call("cancel", name, Map.of("of", caller.id));
                return;
            }
            case ONE_EXCEPTION, EXCEPTION, STALE -> {
                caller.own = "thrown";
                call.put("throw", "error");
            }
            case UNENCODABLE -> {
                caller.own = clients.adapter().name().equals("spring") ? "opaque" : "invalid-argument";
                call.put("native", "opaque");
            }
            case VALUE, NOTHING, NESTED, REFUSED, UNREACHABLE -> {
                caller.own = value;
                if (!value.equals(ABSENT)) {
                    call.put("text", ending == Ending.REFUSED ? value + " ".repeat(SMALL_BYTES) : value);
                }
            }
        }
        caller.process.call("finish", name, call);
    }

    private void checkResult(Caller caller) {
        var expected = new ArrayList<>(caller.acceptable);
        if (caller.own != null && ending != Ending.STALE) {
            expected = new ArrayList<>(List.of(caller.own));
        } else if (caller.own != null && meanwhile.changesTheValue()) {
            expected.add(caller.own);
        } else if (ending == Ending.UNREACHABLE && clients.adapter().name().equals("java")) {
            expected.add("unavailable"); // the Java client leaves the fallback to its caller
        }
        if ("thrown".equals(caller.own) && clients.adapter().name().equals("typescript")) {
            expected.add(current); // this client falls back to any stored value, not only to a stale one
        }
        assertThat(caller.result)
                .as("result %d of %s", callers.indexOf(caller), callers)
                .isIn(expected);
    }

    private void write(String value) throws IOException, InterruptedException {
        clients.processes().getFirst().call("set", name, Map.of("key", KEY, "text", value, "tags", TAGS));
    }

    private void callUpTo(int count, List<AdapterProcess> processes) throws IOException, InterruptedException {
        while (callers.size() < count) {
            call(processes.get(callers.size() % processes.size()));
        }
        pause();
    }

    private Caller call(AdapterProcess process) throws IOException {
        var caller = new Caller(process, current);
        var call = JsonPatterns.object(Map.of("id", caller.id, "call", "load", "name", name, "key", KEY, "tags", TAGS));
        callers.add(caller);
        process.start(ending == Ending.NESTED ? call.put("nested", true) : call);
        return caller;
    }

    private long waiting() {
        return callers.stream().filter(Caller::isWaiting).count();
    }

    private List<Caller> loading() {
        return callers.stream().filter(caller -> caller.task != null).toList();
    }

    private void pause() throws InterruptedException {
        if (waiting() > 0) {
            Thread.sleep(PAUSE);
            readEvents();
        }
    }

    /** Records by how much the wait has exceeded the expected time. */
    private void awaitPromptly(String what, Duration expected, BooleanSupplier condition) throws InterruptedException {
        var due = Instant.now().plus(expected);
        await(what, condition);
        longestDelay = Collections.max(List.of(longestDelay, Duration.between(due, Instant.now())));
    }

    private void await(String what, BooleanSupplier condition) throws InterruptedException {
        long end = System.nanoTime() + AdapterProcess.TIMEOUT.toNanos();
        for (readEvents(); !condition.getAsBoolean(); readEvents()) {
            if (end - System.nanoTime() < 0) {
                throw new AssertionError("timed out waiting for " + what + "; the callers are " + callers);
            }
            Thread.sleep(100);
        }
    }

    private void readEvents() throws InterruptedException {
        for (var caller : callers) {
            if (caller.result == null) {
                var loading = JsonPatterns.JSON.createObjectNode().put("of", caller.id);
                caller.process.poll(loading, Duration.ZERO).ifPresent(event -> {
                    caller.task = event.get("task");
                    caller.read = current;
                    loads++;
                    loadsBeforeFailures += failedLoads < FAILURES_MAX ? 1 : 0;
                });
                var ended = JsonPatterns.JSON.createObjectNode().put("id", caller.id);
                caller.process.poll(ended, Duration.ZERO).ifPresent(line -> caller.result = resultOf(line));
            }
        }
        concurrentLoadsMax = Math.max(concurrentLoadsMax, loading().size());
    }

    private static String resultOf(JsonNode line) {
        return line.hasNonNull("value")
                ? line.get("value").asString().strip()
                : line.path("error").asString(ABSENT);
    }
}
