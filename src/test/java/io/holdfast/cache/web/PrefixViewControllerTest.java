package io.holdfast.cache.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.holdfast.cache.CacheCommand;
import io.holdfast.cache.CacheKey;
import io.holdfast.cache.CacheName;
import io.holdfast.cache.service.CacheRouter;
import io.holdfast.cluster.NoLeaderException;
import io.holdfast.core.Request;
import io.holdfast.web.EdgeTest;
import io.holdfast.web.Http;
import io.holdfast.web.InMemoryCoordinationGroup;
import io.holdfast.web.ReplicaDataGroups;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.web.server.LocalServerPort;

@EdgeTest
@Timeout(60)
class PrefixViewControllerTest {

    private static final String NEVER_EVICTS = "{\"eviction\":\"none\"}";
    private static final AtomicInteger CACHES = new AtomicInteger();

    private final ReplicaDataGroups groups;
    private final MeterRegistry meters;
    private final Http http;
    private final String cache = "/api/v1/caches/viewed-" + CACHES.incrementAndGet();
    private final String view = cache + "/view?prefix=a.";

    PrefixViewControllerTest(
            @Autowired InMemoryCoordinationGroup consensus,
            @Autowired ReplicaDataGroups groups,
            @Autowired MeterRegistry meters,
            @LocalServerPort int port) {
        consensus.lead();
        this.groups = groups;
        this.meters = meters;
        this.http = new Http(port);
    }

    @BeforeEach
    void create() {
        assertThat(http.put(cache, NEVER_EVICTS).string("eviction")).isEqualTo("none");
    }

    @AfterEach
    void delete() {
        groups.group(0).forget();
        http.delete(cache);
    }

    private Http.Answer write(String key, String value) {
        return http.put(cache + "/entries/" + key, value, "Cache-Tag", "all");
    }

    private Http.Answer writeBatch(String path, int count) {
        var items = IntStream.range(0, count)
                .mapToObj("{\"key\":\"a.%d\",\"value\":1}"::formatted)
                .toList();
        return http.post(path + "/entries/batch-put", "{\"items\":" + items + "}");
    }

    private CompletableFuture<Http.Answer> watch(String state) {
        return CompletableFuture.supplyAsync(
                () -> http.get(view + "&wait=45s&after=" + state), Thread::startVirtualThread);
    }

    /** Starts a watcher, and lets its first reads pass, so that only a notification can wake it. */
    private CompletableFuture<Http.Answer> waitingWatcher() throws InterruptedException {
        var watcher = watch(http.get(view).string("state"));
        while (meters.get("holdfast.cache.waiters").gauge().value() == 0) {
            Thread.sleep(5);
        }
        http.get(view);
        http.get(view);
        assertThat(watcher).isNotDone();
        return watcher;
    }

    private static List<String> keys(Future<Http.Answer> watcher) throws Exception {
        var answer = watcher.get(20, TimeUnit.SECONDS);
        assertThat(answer.status()).as(answer.text()).isEqualTo(200);
        return answer.json().findValuesAsString("key");
    }

    private double reads() {
        return meters.get("holdfast.cache.view.reads").counter().count();
    }

    @Test
    void viewHasTheValuesOfThePrefixFromAllGroupsInOrder() {
        List.of("a.3", "b.1", "a.2", "a", "a.4", "a.1").forEach(key -> write(key, "{ \"n\": 1 }"));

        var json = http.get(view).json();
        var exact =
                http.get(view + "&base64=true").json().at("/entries/0/value").asString();

        assertThat(json.findValuesAsString("key")).containsExactly("a.1", "a.2", "a.3", "a.4");
        assertThat(json.at("/entries/0/value/n").asInt()).isOne();
        assertThat(Base64.getDecoder().decode(exact)).asString().isEqualTo("{ \"n\": 1 }");
    }

    @ParameterizedTest
    @ValueSource(strings = {"delete", "expire", "purge", "clear"})
    void everyKindOfRemovalWakesAWatcher(String removal) throws Exception {
        write("a.1?ttl=2m", "1");
        var watcher = waitingWatcher();

        switch (removal) {
            case "delete" -> http.delete(cache + "/entries/a.1");
            case "expire" ->
                IntStream.range(0, groups.count())
                        .forEach(group -> groups.group(group).pass(Duration.ofMinutes(2)));
            case "purge" -> http.post(cache + "/purge", "{\"tags\":[\"all\"]}");
            default -> http.post(cache + "/clear", "");
        }

        assertThat(keys(watcher)).isEmpty();
    }

    @Test
    void expiryWithoutAnEventWakesAWatcher() throws Exception {
        http.put(cache + "/entries/a.1", "1", "Cache-Control", "max-age=1, stale-if-error=600");
        var first = http.get(view);
        assumeThat(first.text()).as("read within the lifetime").contains("a.1");

        assertThat(keys(watch(first.string("state")))).isEmpty();
    }

    @Test
    void deletionEndsAWaitAndRecreationChangesTheState() throws Exception {
        var state = http.get(view).string("state");
        var watcher = waitingWatcher();

        http.delete(cache);
        assertThat(watcher.get(20, TimeUnit.SECONDS).code()).isEqualTo("cache-unknown");
        create();

        assertThat(watch(state).get(20, TimeUnit.SECONDS).string("state"))
                .isNotNull()
                .isNotEqualTo(state);
    }

    @Test
    void watcherOutlastsMoreUnrelatedWritesThanTheFeedRetains() throws Exception {
        var other = cache + "-other";
        http.put(other, "{}");
        var watcher = waitingWatcher();

        for (int batch = 0; batch < 36; batch++) {
            assertThat(writeBatch(other, 1_000).status()).isEqualTo(200);
        }
        http.delete(other);
        write("b.1", "1");
        write("a.1", "1");

        assertThat(keys(watcher)).containsExactly("a.1");
    }

    @Test
    void changeIsDeliveredAlthoughItsEventIsLost(@Autowired CacheRouter router) throws Exception {
        var name = new CacheName("viewed-" + CACHES.get());
        var group = groups.group(router.homeOf(new CacheKey(name, "a.1")));
        write("a.1", "1");
        var watcher = waitingWatcher();

        synchronized (group) {
            synchronized (group.events()) {
                group.submit(new Request(null, 0, null, new CacheCommand.Clear(name)));
                group.events().skipTo(group.events().last());
            }
        }

        assertThat(keys(watcher)).isEmpty();
    }

    @Test
    void watchersShareAtMostTenReadsASecond() throws Exception {
        long start = System.nanoTime();
        double before = reads();
        var state = http.get(view).string("state");
        var watchers = Stream.generate(() -> watch(state)).limit(100).toList();

        write("a.1", "1");

        for (var watcher : watchers) {
            assertThat(keys(watcher)).containsExactly("a.1");
        }
        assertThat(reads() - before).isLessThan(3 + (System.nanoTime() - start) / 1e8);
    }

    @Test
    void waitWithoutAChangeReturnsTheSameView() {
        write("a.1", "1");
        var first = http.get(view);

        assertThat(http.get(view + "&wait=50ms&after=" + first.string("state")).text())
                .isEqualTo(first.text());
    }

    @Test
    void unreachableGroupFailsAViewUnlessItsHashTagIsElsewhere(@Autowired CacheRouter router) {
        var name = new CacheName("viewed-" + CACHES.get());
        int tag = IntStream.range(0, 100)
                .filter(each -> router.homeOf(new CacheKey(name, "{" + each + "}")) != 0)
                .findFirst()
                .orElseThrow();
        write("%7B" + tag + "%7Dx", "1");
        for (int i = 0; i < 100; i++) {
            groups.group(0).failNext(() -> new NoLeaderException("no leader"));
        }

        assertThat(http.get(cache + "/view?prefix=%7B" + tag + "%7D").json().path("entries"))
                .hasSize(1);
        assertThat(http.get(view).status()).isEqualTo(503);
    }

    @Test
    void viewIsLimitedByEntriesAndUncompressedBytes() {
        writeBatch(cache, 1_000);
        assertThat(http.get(view).json().path("entries")).hasSize(1_000);
        write("a.more", "1");
        List.of("b.1", "b.2", "b.3").forEach(key -> write(key, '"' + "x".repeat(700_000) + '"'));

        assertThat(http.get(view).code()).isEqualTo("view-too-large");
        assertThat(http.get(cache + "/view?prefix=b.").code()).isEqualTo("view-too-large");
        assertThat(http.get(cache + "/view?prefix=b.1").text()).hasSizeGreaterThan(700_000);
    }

    @Test
    void invalidInputIsRejected() {
        assertThat(http.get(view + "&after=12").detail()).contains("state of an earlier view");
        assertThat(http.get(view + "x".repeat(511)).detail()).contains("512 bytes");
        assertThat(http.put(cache, "{}").code()).isEqualTo("eviction-fixed");
        assertThat(http.put(cache + "-new", "{\"eviction\":\"none\",\"backing\":\"redis\"}")
                        .status())
                .isEqualTo(400);
    }

    @Test
    void loweringTheLimitRefusesGrowthAndLosesNothing() {
        writeBatch(cache, 50);
        http.put(cache, "{\"eviction\":\"none\",\"maxBytes\":900}");

        var refused = write("a.new", "1");

        assertThat(refused.code()).isEqualTo("cache-full");
        assertThat(refused.header("Retry-After")).isNull();
        assertThat(write("a.1", "2").status()).isEqualTo(204);
        assertThat(writeBatch(cache, 51).json().findValuesAsString("code")).containsExactly("cache-full");
        assertThat(http.get(view).json().path("entries")).hasSize(50);
    }

    @Test
    void refusedWriteSucceedsOnceUnderItsKeyAfterTheLimitIsRaised() {
        writeBatch(cache, 50);
        http.put(cache, "{\"eviction\":\"none\",\"maxBytes\":900}");
        Supplier<Http.Answer> increment =
                () -> http.post(cache + "/entries/n/increment", "{}", "Idempotency-Key", "refused-increment");
        assertThat(increment.get().code()).isEqualTo("cache-full");

        create();

        assertThat(increment.get().string("value")).isEqualTo("1");
        assertThat(increment.get().string("value")).isEqualTo("1");
    }

    @Test
    void definitionsFileCannotSwitchEvictionOn(@Autowired CacheDefinitionKind kind) {
        var stored = kind.list("viewed-" + CACHES.get(), null, 1).getFirst();

        assertThat(stored.settings().eviction()).isEqualTo("none");
        assertThatThrownBy(() -> kind.dryRun().define(stored.name(), kind.defaults(), false))
                .hasMessageContaining("to or from none");
    }

    @Test
    void deletionByPrefixRemovesOnlyItsKeysAndOnlyOnce() {
        writeBatch(cache, 20);
        write("b.1", "1");
        var path = cache + "/entries?prefix=a.";
        var key = UUID.randomUUID().toString();

        assertThat(http.delete(path, "Idempotency-Key", key).string("deleted")).isEqualTo("20");
        write("a.later", "1");

        assertThat(http.delete(path, "Idempotency-Key", key).string("deleted")).isEqualTo("20");
        assertThat(http.delete(cache + "/entries?prefix=").status()).isEqualTo(400);
        assertThat(http.delete(cache + "/entries").status()).isEqualTo(400);
        assertThat(http.delete(path + "x".repeat(600)).status()).isEqualTo(400);
        assertThat(http.get(cache + "/view").json().findValuesAsString("key")).containsExactly("a.later", "b.1");
    }

    @Test
    void deletionByPrefixReportsThatMoreMayBeLeft() {
        var items = IntStream.range(0, 1_000)
                .mapToObj("{\"key\":\"{t}%d\",\"value\":1}"::formatted)
                .toList();
        http.post(cache + "/entries/batch-put", "{\"items\":" + items + "}");
        write("%7Bt%7D", "1");
        var path = cache + "/entries?prefix=%7Bt%7D";

        assertThat(http.delete(path).text()).contains("\"deleted\":1000,\"more\":true");
        assertThat(http.delete(path).text()).contains("\"deleted\":1,\"more\":false");
    }

    @Test
    void recreatedCacheCountsOnlyItsOwnReads() {
        http.get(cache + "/entries/a");
        http.get(cache + "/entries/a");
        http.delete(cache);
        create();
        http.get(cache + "/entries/a");

        assertThat(http.get(cache + "/stats").json().at("/gets/miss").asInt()).isOne();
    }

    @Test
    void lineShowsWhatAReplacementWouldReset() {
        var lifetime = "max-age=600, stale-while-revalidate=2, stale-if-error=3";
        http.put(cache + "/entries/a", "1", "Cache-Tag", "sale", "Cache-Control", lifetime);

        assertThat(http.get(cache + "/entries/a/line").text())
                .contains("\"tags\":[\"sale\"]", "RevalidateMillis\":2000", "staleIfErrorMillis\":3000");
    }
}
