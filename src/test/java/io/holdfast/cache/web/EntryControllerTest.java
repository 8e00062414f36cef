package io.holdfast.cache.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cache.CacheCommand;
import io.holdfast.cache.CacheKey;
import io.holdfast.cache.CacheName;
import io.holdfast.cache.access.EntryRouter;
import io.holdfast.cluster.NoLeaderException;
import io.holdfast.cluster.OutcomeUnknownException;
import io.holdfast.core.Request;
import io.holdfast.testing.Eventually;
import io.holdfast.web.EdgeTest;
import io.holdfast.web.InMemoryCoordinationGroup;
import io.holdfast.web.ReplicaDataGroups;
import java.net.Socket;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.web.server.LocalServerPort;

/** Runs the contract on in-memory groups, and adds the tests that control their time, failures or contents. */
@EdgeTest
class EntryControllerTest extends EntryApiContract {

    private final InMemoryCoordinationGroup consensus;
    private final ReplicaDataGroups groups;
    private final int port;

    EntryControllerTest(
            @Autowired InMemoryCoordinationGroup consensus,
            @Autowired ReplicaDataGroups groups,
            @LocalServerPort int port) {
        super(port, HitSource.HOME);
        this.consensus = consensus;
        this.groups = groups;
        this.port = port;
        settle();
    }

    @AfterEach
    void settle() {
        consensus.lead();
        for (int i = 0; i < groups.count(); i++) {
            groups.group(i).lead(true);
            groups.group(i).beHere(true);
            groups.group(i).forget();
        }
    }

    private ReplicaDataGroups.InMemory homeOf(String key) {
        return groups.group(new EntryRouter(groups).of(new CacheKey(new CacheName(name), key)));
    }

    /** Leaves out other commands, which the reconciler may submit at any time. */
    private long leaseRequests() {
        return homeOf("alice").submitted().stream()
                .filter(request -> request.command() instanceof CacheCommand.GrantFill)
                .count();
    }

    /** The group had no leader when the first cache was deleted, nor when the second was created. */
    @Test
    void recreatedCacheHasNoOldEntries() {
        put(alice, "of the earlier one");
        homeOf("alice").failNext(() -> new NoLeaderException("an election"));
        http.send(http.request(cache).DELETE());
        homeOf("alice").failNext(() -> new NoLeaderException("an election"));
        var made = http.put(cache, "{}");

        var read = http.get(alice);
        var written = put(alice, "1", "If-None-Match", "*");

        assertThat(made.json().at("/pendingGroups").size()).isOne();
        assertThat(read.status()).isEqualTo(404);
        assertThat(written.status()).isEqualTo(201);
        assertThat(http.get(alice).text()).isEqualTo("1");
    }

    @Test
    void staleEntryIsServedAndMarkedWithinItsWindow() {
        put(alice, "1", "Cache-Control", "max-age=60, stale-while-revalidate=30, stale-if-error=600");

        homeOf("alice").pass(Duration.ofSeconds(70));
        var stale = http.get(alice);
        homeOf("alice").pass(Duration.ofSeconds(30));
        var over = http.get(alice);
        var asked = http.get(alice, "Cache-Control", "max-stale=100");
        var tooOld = http.get(alice, "Cache-Control", "max-stale=10");

        assertThat(stale.status()).isEqualTo(200);
        elapsed.assertHit(stale, -10, "stale");
        elapsed.assertAge(stale, 70);
        assertThat(over.status()).isEqualTo(404);
        assertThat(asked.status()).isEqualTo(200);
        assertThat(tooOld.status()).isEqualTo(404);
    }

    @Test
    void entryStateNamesInTheApiAreStable() {
        var before = http.get(alice + "/line");
        put(alice, "1", "Cache-Control", "max-age=60, stale-while-revalidate=30, stale-if-error=600");
        var present = http.get(alice + "/line");
        homeOf("alice").pass(Duration.ofSeconds(100));
        var kept = http.get(alice + "/line");
        http.send(http.request(alice + "?absent=true").PUT(BodyPublishers.noBody()));
        var absent = http.get(alice + "/line");

        assertThat(Stream.of(before, present, kept, absent).map(answer -> answer.string("state")))
                .containsExactly("nothing", "present", "kept", "absent");
    }

    @Test
    void fillLeasesAreNotLogged() {
        var lease = lease(http.get(alice, "Prefer", "wait=0"));
        http.get(alice, "Prefer", "wait=0");

        assertThat(put(alice, "1", "Fill-Lease", lease).status()).isEqualTo(201);
        assertThat(homeOf("alice").appended())
                .noneMatch(request -> request.command() instanceof CacheCommand.GrantFill);
    }

    @Test
    void returnedFillLeasePassesToTheNextWaiter() throws Exception {
        var lease = lease(http.get(alice, "Prefer", "wait=0"));
        long asked = leaseRequests();
        var waiting = CompletableFuture.supplyAsync(() -> http.get(alice, "Prefer", "wait=20"));
        Eventually.until(() -> leaseRequests() >= asked + 2);

        long begun = System.nanoTime();
        var returned = http.delete(alice + "/fill-lease", "Fill-Lease", lease);
        var next = lease(waiting.get(10, TimeUnit.SECONDS));

        assertThat(returned.status()).isEqualTo(204);
        assertThat(Duration.ofNanos(System.nanoTime() - begun)).isLessThan(Duration.ofSeconds(5));
        assertThat(http.delete(alice + "/fill-lease", "Fill-Lease", lease).status())
                .as("it has ended already")
                .isEqualTo(204);
        assertThat(put(alice, "1", "Fill-Lease", next).status()).isEqualTo(201);
    }

    @Test
    void fillLeaseIsRenewedWithoutALogEntryUntilItIsUsed() {
        var lease = lease(http.get(alice, "Prefer", "wait=0"));
        var path = alice + "/fill-lease";

        assertThat(http.post(path, "", "Fill-Lease", lease).status()).isEqualTo(204);
        assertThat(http.post(path, "").text()).contains("Fill-Lease is missing");
        assertThat(put(alice, "1", "Fill-Lease", lease).status()).isEqualTo(201);
        assertThat(http.post(path, "", "Fill-Lease", lease).code()).isEqualTo("fill-lease-void");
        assertThat(homeOf("alice").appended())
                .noneMatch(request -> request.command() instanceof CacheCommand.GrantFill);
    }

    @Test
    void fillLeaseIsInvalidAfterALeaderChange() {
        var lease = lease(http.get(alice, "Prefer", "wait=0"));
        homeOf("alice").changeLeader();

        assertThat(put(alice, "1", "Fill-Lease", lease).code()).isEqualTo("fill-lease-void");
        assertThat(http.get(alice, "Prefer", "wait=0").header("Fill-Lease")).isNotNull();
    }

    @Test
    void retriedFillReplaysItsResponse() {
        var lease = lease(http.get(alice, "Prefer", "wait=0"));
        var first = put(alice, "1", "Fill-Lease", lease, "Idempotency-Key", "fill-" + name);
        homeOf("alice").changeLeader();

        var again = put(alice, "1", "Fill-Lease", lease, "Idempotency-Key", "fill-" + name);

        assertThat(again.status()).isEqualTo(first.status());
        assertThat(again.header("Idempotency-Replayed")).isEqualTo("true");
        assertThat(again.header("ETag")).isEqualTo(first.header("ETag"));
    }

    @Test
    void oneReaderOfAStaleEntryIsGivenTheLease() {
        put(alice, "1", "Cache-Control", "max-age=60, stale-while-revalidate=30");
        homeOf("alice").pass(Duration.ofSeconds(61));

        var first = http.get(alice, "Prefer", "wait=0");
        var second = http.get(alice, "Prefer", "wait=0");

        assertThat(first.status()).isEqualTo(200);
        assertThat(first.header("Fill-Lease")).isNotNull();
        assertThat(first.header("Cache-Control")).isEqualTo("no-store");
        assertThat(second.status()).isEqualTo(200);
        assertThat(second.header("Fill-Lease")).isNull();
    }

    /** The value is available, so it is returned even if no lease can be granted. */
    @Test
    void staleEntryIsServedEvenIfNoLeaseCanBeGranted() {
        put(alice, "1", "Cache-Control", "max-age=60, stale-while-revalidate=30");
        homeOf("alice").pass(Duration.ofSeconds(61));
        homeOf("alice").beforeNext(() -> {});
        homeOf("alice").failNext(() -> new NoLeaderException("nobody leads"));

        var read = http.get(alice, "Prefer", "wait=0");

        assertThat(read.status()).as(read.text()).isEqualTo(200);
        assertThat(read.text()).isEqualTo("1");
        assertThat(read.header("Fill-Lease")).isNull();
    }

    @Test
    void refreshAheadGrantsALeaseLateInTheLifetime() {
        put(alice, "1", "Cache-Control", "max-age=100");
        var early = http.get(alice, "Prefer", "refresh-ahead");
        homeOf("alice").pass(Duration.ofSeconds(85));

        assertThat(early.header("Fill-Lease")).isNull();
        assertThat(http.get(alice).header("Fill-Lease")).isNull();
        assertThat(http.get(alice, "Prefer", "refresh-ahead=0.8").header("Fill-Lease"))
                .isNotNull();
    }

    @Test
    void onlyIfCachedNeverContactsTheHome() {
        put(alice, "1");

        var answer = http.get(alice, "Cache-Control", "only-if-cached");

        assertThat(answer.status()).isEqualTo(504);
        assertThat(answer.code()).isEqualTo("not-cached");
    }

    @Test
    void withoutAMajorityOnlyStaleTolerantReadsSucceed() {
        put(alice, "1");
        homeOf("alice").failNext(() -> new NoLeaderException("nobody leads"));
        var refused = http.get(alice);
        homeOf("alice").failNext(() -> new NoLeaderException("nobody leads"));
        var suspect = http.get(alice, "Cache-Control", "stale-if-error=60");

        assertThat(refused.status()).isEqualTo(503);
        assertThat(refused.header("Retry-After")).isNotNull();
        assertThat(suspect.status()).isEqualTo(200);
        assertThat(suspect.header("Cache-Status")).isEqualTo("n1; hit; detail=suspect");
    }

    @Test
    void unknownWriteOutcomeIsReported() {
        homeOf("alice").failNext(() -> new OutcomeUnknownException("too slow"));

        var unknown = put(alice, "1");

        assertThat(unknown.status()).isEqualTo(504);
        assertThat(unknown.code()).isEqualTo("outcome-unknown");
        assertThat(unknown.string("idempotencyKey")).isNotBlank();
    }

    @Test
    void missingPartitionIsCreatedBeforeAWrite() {
        var command = new CacheCommand.Drop(new CacheName(name), Long.MAX_VALUE);
        homeOf("alice").submit(new Request(null, 0, null, command));

        assertThat(put(alice, "1").status()).isEqualTo(201);
        assertThat(http.get(alice).text()).isEqualTo("1");
    }

    /**
     * The group rejects the first attempt because it has no partition of the cache yet, and stores that rejection
     * under the idempotency key.
     */
    @Test
    void writeThatCreatesItsPartitionIsAppliedOnce() {
        var key = "told-" + name;
        // From now on, this node assumes that the group has the cache.
        http.get(alice);
        var command = new CacheCommand.Drop(new CacheName(name), Long.MAX_VALUE);
        homeOf("alice").submit(new Request(null, 0, null, command));
        var first = put(alice, "1", "Idempotency-Key", key);
        put(alice, "2");

        var again = put(alice, "1", "Idempotency-Key", key);

        assertThat(again.status()).isEqualTo(first.status());
        assertThat(again.header("Idempotency-Replayed")).isEqualTo("true");
        assertThat(http.get(alice).text()).isEqualTo("2");
    }

    /** An expired entry is returned only to clients that accept stale values when the home is unreachable. */
    @Test
    void staleIfErrorReadServesAnExpiredEntryWhileTheLogIsStalled() {
        put(alice, "1", "Cache-Control", "max-age=60");
        homeOf("alice").standStill(Duration.ofSeconds(70));
        homeOf("alice").failNext(() -> new NoLeaderException("nobody leads"));

        var suspect = http.get(alice, "Cache-Control", "stale-if-error=60");

        assertThat(suspect.status()).as(suspect.text()).isEqualTo(200);
        assertThat(suspect.text()).isEqualTo("1");
        elapsed.assertAge(suspect, 70);
    }

    /** The refresh also invalidates the fill lease that was granted for the previous value. */
    @Test
    void refreshedEntryIsRefreshedAheadAgainWhenDue() {
        put(alice, "1", "Cache-Control", "max-age=100");
        homeOf("alice").pass(Duration.ofSeconds(85));
        var lease = lease(http.get(alice, "Prefer", "refresh-ahead"));
        put(alice, "2", "Fill-Lease", lease, "Cache-Control", "max-age=100");
        homeOf("alice").pass(Duration.ofSeconds(85));

        assertThat(http.get(alice, "Prefer", "refresh-ahead").header("Fill-Lease"))
                .isNotNull();
    }

    /** Otherwise all other clients would wait for a fill that never happens. */
    @Test
    void disconnectedClientGetsNoLease() throws Exception {
        var lease = lease(http.get(alice, "Prefer", "wait=0"));
        long asked = leaseRequests();
        try (var client = new Socket("127.0.0.1", port)) {
            var request = "GET " + alice + " HTTP/1.1\r\nHost: here\r\nPrefer: wait=30\r\n\r\n";
            client.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            // The reader checks once before it waits, and again after the event.
            Eventually.until(() -> leaseRequests() >= asked + 2);
        }

        http.delete(alice);

        assertThat(put(alice, "old", "Fill-Lease", lease).code()).isEqualTo("fill-lease-void");
        assertThat(http.get(alice, "Prefer", "wait=0").header("Fill-Lease")).isNotNull();
    }

    /** Any number of digits must be accepted (RFC 9111, 1.2.2). */
    @Test
    void readerMayAcceptUnlimitedStaleness() {
        put(alice, "1", "Cache-Control", "max-age=60");
        homeOf("alice").pass(Duration.ofSeconds(61));

        assertThat(http.get(alice, "Cache-Control", "max-stale=99999999999999999999")
                        .status())
                .isNotEqualTo(400);
    }

    /** Browsers send {@code max-age=0} for {@code fetch(..., {cache: "no-cache"})}. */
    @Test
    void browserCacheDirectivesDoNotSetTheLifetime() {
        var hits = cache + "/entries/hits";
        for (int i = 0; i < 3; i++) {
            http.post(hits + "/increment", "{}", "Cache-Control", "max-age=0");
            homeOf("hits").pass(Duration.ofSeconds(1));
        }
        put(alice, "1", "Cache-Control", "max-age=0");
        homeOf("alice").pass(Duration.ofSeconds(1));

        assertThat(http.get(hits).text()).isEqualTo("3");
        assertThat(http.get(alice).text()).isEqualTo("1");
    }

    @Test
    void fullCacheEvictsTheLeastRecentlyWrittenEntries() {
        http.put(cache, "{\"maxBytes\": 3000}");
        for (int i = 0; i < 40; i++) {
            put(cache + "/entries/key" + i, "x".repeat(100));
        }

        Eventually.until(
                () -> http.get(cache + "/stats").json().path("bytes").asLong() <= 3_002, "no entry was evicted");
        assertThat(http.get(cache + "/entries/key39").status()).isEqualTo(200);
    }
}
