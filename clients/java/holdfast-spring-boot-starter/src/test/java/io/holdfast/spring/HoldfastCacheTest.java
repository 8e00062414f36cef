package io.holdfast.spring;

import static io.holdfast.spring.SingleEntryNode.ENTRY;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.holdfast.client.FakeNode;
import io.holdfast.client.FakeNode.Answer;
import io.holdfast.client.Holdfast;
import io.holdfast.client.HoldfastException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import org.springframework.cache.Cache;
import org.springframework.cache.Cache.ValueRetrievalException;
import org.springframework.cache.interceptor.SimpleKey;
import org.springframework.core.ResolvableType;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Tests the requests of a cache against a fake node. */
class HoldfastCacheTest {

    private final AtomicInteger loads = new AtomicInteger();
    private SingleEntryNode server;
    private FakeNode node;
    private Holdfast holdfast;
    private Cache cache;

    @BeforeEach
    void start() throws IOException {
        server = new SingleEntryNode();
        node = server.node;
        holdfast = node.client().build();
        cache = new HoldfastCacheManager(holdfast, "billing-", Duration.ofMinutes(5), List.of("io.holdfast"))
                .getCache("users");
    }

    @AfterEach
    void stop() {
        holdfast.close();
        node.close();
    }

    private String load() {
        return "Ann " + loads.incrementAndGet();
    }

    @Test
    void deletedCacheIsRecreated() {
        cache.put("ann", "Ann");
        var gone = new AtomicBoolean(true);
        node.on("GET " + ENTRY, call -> gone.getAndSet(false) ? Answer.problem(404, "cache-unknown") : server.found());

        assertThat(cache.get("ann", String.class)).isEqualTo("Ann");
        assertThat(node.calls("PUT /api/v1/caches/billing-users")).hasSize(2);
    }

    @Test
    void cacheIsCreatedOnFirstUse() {
        assertThat(node.calls).isEmpty();
        assertThat(cache.get("ann")).isNull();
        assertThat(cache.get("ann", String.class)).isNull();
        var created = node.calls("PUT /api/v1/caches/billing-users");
        assertThat(created).hasSize(1);
        assertThat(created.get(0).text()).isEqualTo("{\"ttl\":\"300000ms\"}");
        assertThat(created.get(0).header("If-None-Match")).isEqualTo("*");
    }

    @Test
    void storesValuesAndNullWithTheTagThatClearPurges() {
        cache.put("ann", 5L);
        assertThat(cache.get("ann", Long.class)).isEqualTo(5L);
        assertThatThrownBy(() -> cache.get("ann", String.class)).isInstanceOf(IllegalStateException.class);
        cache.put("ann", null);
        assertThat(cache.get("ann").get()).isNull();
        assertThat(cache.get("ann", this::load)).isNull();
        assertThat(loads).hasValue(0);
        cache.evict("ann");
        assertThat(cache.get("ann")).isNull();
        cache.clear();
        assertThat(node.calls("/billing-users/purge").get(0).text()).isEqualTo("{\"tags\":[\"spring\"]}");
        assertThat(node.calls("PUT " + ENTRY).get(0).header("Cache-Tag")).isEqualTo("\"spring\"");
    }

    @Test
    void missingValueIsLoadedUnderAFillLease() {
        assertThat(cache.get("ann", this::load)).isEqualTo("Ann 1");
        assertThat(cache.get("ann", this::load)).isEqualTo("Ann 1");
        assertThat(node.calls("PUT " + ENTRY).get(0).header("Fill-Lease")).isEqualTo("3.2.f");
    }

    @Test
    void missDoesNotEraseAConcurrentPut() {
        cache.put("ann", "Ann");
        var isFirst = new AtomicBoolean(true);
        node.on(
                "GET " + ENTRY,
                call -> isFirst.getAndSet(false) ? Answer.problem(404, "entry-unknown") : server.found());

        assertThat(((HoldfastCache) cache).forLoad(ResolvableType.NONE).get("ann", String.class))
                .isEqualTo("Ann");
        assertThat(cache.get("ann", String.class)).isEqualTo("Ann");
    }

    @Test
    void loaderExceptionIsWrapped() {
        assertThatThrownBy(() -> cache.get("ann", () -> {
                    throw new IOException("no database");
                }))
                .isInstanceOf(ValueRetrievalException.class)
                .hasCauseInstanceOf(IOException.class);
    }

    @Test
    void loaderThatReadsItsOwnKeyRunsTheInnerLoaderWithoutARequest() {
        Supplier<CompletableFuture<String>> blocking = () -> completedFuture(cache.get("ann", this::load));
        Supplier<CompletableFuture<String>> async = () -> cache.retrieve("ann", () -> completedFuture(load()));

        for (var inner : List.of(blocking, async)) {
            assertThat(cache.get("ann", () -> inner.get().join())).isEqualTo("Ann " + loads);
            cache.evict("ann");
            assertThat(cache.retrieve("ann", inner).join()).isEqualTo("Ann " + loads);
            cache.evict("ann");
        }

        assertThat(loads).hasValue(4);
        assertThat(node.calls("PUT " + ENTRY)).as("the outer results").hasSize(4);
    }

    @Test
    void failedRefreshReturnsTheStaleValueUnlessItWasInterrupted() {
        cache.put("ann", "stale");
        var stale = server.found().with("Cache-Status", "n1; hit; detail=stale");
        node.on("GET " + ENTRY, call -> stale.with("Fill-Lease", "3.2.f; ttl=10"));
        Function<Exception, String> refresh = failure -> cache.get("ann", () -> {
            throw failure;
        });

        assertThat(refresh.apply(new IOException())).isEqualTo("stale");
        assertThat(cache.retrieve("ann", () -> CompletableFuture.failedFuture(new IOException()))
                        .join())
                .isEqualTo("stale");
        assertThatThrownBy(() -> refresh.apply(new InterruptedException()))
                .hasCauseInstanceOf(InterruptedException.class);
    }

    @Test
    void failedRefreshDoesNotReturnAValueThatWasEvictedMeanwhile() {
        cache.put("ann", "stale");
        var stale = server.found().with("Cache-Status", "n1; hit; detail=stale");
        var failure = new IllegalStateException("the row was deleted");

        for (var later : List.of(Answer.problem(404, "entry-unknown"), Answer.problem(403, "forbidden"))) {
            Runnable reset = () -> node.on("GET " + ENTRY, call -> stale.with("Fill-Lease", "3.2.f; ttl=10"));
            Supplier<CompletableFuture<String>> loader = () -> {
                node.on("GET " + ENTRY, call -> later);
                throw failure;
            };
            reset.run();
            assertThatThrownBy(() -> cache.get("ann", loader::get)).hasCause(failure);
            reset.run();
            assertThatThrownBy(() -> cache.retrieve("ann", loader).join()).hasCause(failure);
        }
    }

    @Test
    void unreadableEntryIsReplaced() {
        server.stored.set("{\"@class\":\"com.example.Gone\"}".getBytes());
        assertThat(cache.get("ann")).isNull();
        assertThat(cache.get("ann", this::load)).isEqualTo("Ann 1");
        assertThat(cache.get("ann", this::load)).isEqualTo("Ann 1");
        server.stored.set("?".getBytes());
        assertThat(cache.putIfAbsent("ann", "Bob")).isNull();
        assertThat(cache.putIfAbsent("ann", "Eve").get()).isEqualTo("Bob");
    }

    @Test
    void loadsWithoutTheCacheWhenInterrupted() {
        Thread.currentThread().interrupt();
        assertThat(cache.get("ann", this::load)).isEqualTo("Ann 1");
        assertThat(Thread.interrupted()).isTrue();
    }

    @Test
    void valueThatTheClusterRejectsAsTooLargeEvictsThePreviousValue() {
        cache.put("ann", "previous");
        node.on("PUT " + ENTRY, Answer.problem(413, "body-too-large"));
        cache.put("ann", "large");
        assertThat(cache.get("ann", this::load)).isEqualTo("Ann 1");
    }

    @Test
    void uncacheableClassIsReportedOnce() {
        var warnings = new CopyOnWriteArrayList<String>();
        var appender = new AppenderBase<ILoggingEvent>() {
            @Override
            protected void append(ILoggingEvent event) {
                warnings.add(event.getFormattedMessage());
            }
        };
        // SLF4J returns a substitute while another test initializes it.
        var logger =
                (Logger) await().until(() -> LoggerFactory.getLogger(HoldfastCache.class), Logger.class::isInstance);
        appender.start();
        logger.addAppender(appender);
        cache.put("ann", SimpleKey.EMPTY);
        cache.put("ann", SimpleKey.EMPTY);
        logger.detachAppender(appender);
        assertThat(warnings)
                .filteredOn(text -> text.contains("SimpleKey"))
                .singleElement()
                .asString()
                .contains("Cache users", "key ann", "holdfast.client.cache.packages");
    }

    @Test
    void writesOnAReactorThreadDoNotBlockAndKeepTheirOrder() {
        var gate = new CompletableFuture<Void>();
        node.on("PUT " + ENTRY, call -> {
            gate.join();
            server.stored.set(call.body());
            return server.found();
        });
        Runnable writes = () -> {
            cache.put("ann", "first");
            cache.evict("ann");
            cache.clear();
            cache.put("ann", "last");
        };
        Mono.fromRunnable(writes).subscribeOn(Schedulers.parallel()).block(Duration.ofSeconds(30));
        var read = cache.retrieve("ann");
        gate.complete(null);

        assertThat(((Cache.ValueWrapper) read.join()).get()).isEqualTo("last");
        assertThat(node.calls)
                .filteredOn(call -> !call.target().contains("%23")) // markers
                .extracting(FakeNode.Call::method)
                .endsWith("PUT", "DELETE", "POST", "PUT", "GET");
    }

    @Test
    void failedPutEvictsThePreviousValue() {
        cache.put("ann", "previous");
        node.on("PUT " + ENTRY, Answer.problem(403, "forbidden"));
        assertThatThrownBy(() -> cache.put("ann", "next")).isInstanceOf(HoldfastException.class);
        assertThat(cache.get("ann")).isNull();
    }

    @Test
    void moreFailedEvictionsThanTheClientRemembersClearTheCache() {
        var isDown = new AtomicBoolean(true);
        node.on(
                "",
                call -> isDown.get() ? Answer.problem(503, "no-leader") : Answer.json(200, Map.of("items", List.of())));
        try (var client = node.client().cacheRequestLimit(Duration.ofSeconds(1)).build()) {
            var users = HoldfastCacheManager.builder(client).build().getCache("down");
            for (int key = 0; key <= 10_000; key++) {
                var evicted = "user" + key;
                assertThatThrownBy(() -> users.evict(evicted)).isInstanceOf(HoldfastException.class);
            }
            int failed = node.calls("/down/purge").size();

            isDown.set(false);

            await().atMost(Duration.ofMinutes(1))
                    .until(() -> node.calls("/down/purge").size() > failed);
        }
    }

    @Test
    void evictionsAreRepeatedEvenIfTheyWereTheFirstUseOfTheCache() {
        var isDown = new AtomicBoolean(true);
        node.on(
                "",
                call -> isDown.get() ? Answer.problem(503, "no-leader") : Answer.json(200, Map.of("items", List.of())));
        try (var client = node.client().cacheRequestLimit(Duration.ofSeconds(1)).build()) {
            var users = HoldfastCacheManager.builder(client).build().getCache("down");
            for (var eviction :
                    List.<Runnable>of(() -> users.evict("ann"), () -> users.evictIfPresent("bob"), users::clear)) {
                assertThatThrownBy(eviction::run).isInstanceOf(HoldfastException.class);
            }
            int failed = node.calls("/down/purge").size();
            isDown.set(false);
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> node.calls("/down/purge").size() > failed);
            var deletions = node.calls("/down/entries/batch-delete");
            assertThat(deletions.getLast().text()).contains("ann", "bob");
        }
    }

    @Test
    void operationsFailFastAfterTheFirstFailure() {
        var limit = Duration.ofMillis(500);
        node.on("", call -> Answer.NONE);
        try (var client = Holdfast.builder()
                .nodes(node.address())
                .cacheRequestLimit(limit)
                .build()) {
            var unavailable = HoldfastCacheManager.builder(client).build().getCache("unavailable");
            assertThatThrownBy(() -> unavailable.get("ann")).isInstanceOf(HoldfastException.class);
            long start = System.nanoTime();
            for (int i = 0; i < 20; i++) {
                assertThatThrownBy(() -> unavailable.put("ann", "Ann")).isInstanceOf(HoldfastException.class);
                assertThatThrownBy(() -> unavailable.get("ann", this::load)).isInstanceOf(HoldfastException.class);
                assertThatThrownBy(unavailable.retrieve("ann", CompletableFuture::new)::join)
                        .hasCauseInstanceOf(HoldfastException.class);
            }
            assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(limit.multipliedBy(15));
        }
    }
}
