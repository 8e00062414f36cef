package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.client.Holdfast;
import io.holdfast.spring.GeneratedValues.Box;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.data.domain.Page;
import org.springframework.data.domain.PageImpl;
import org.springframework.data.domain.PageRequest;
import org.springframework.data.domain.Pageable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Tests cached methods with unusual, outdated and asynchronous results. */
abstract class CachedResultsContract {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @EnableCaching
    static class Caching {}

    static class Methods {

        @Cacheable(cacheNames = "results", key = "'a'")
        public Object plain(Object result) {
            return result;
        }

        @Cacheable(cacheNames = "results", key = "'a'", sync = true)
        public Object sync(Object result) {
            return result;
        }

        @Cacheable(cacheNames = "results", key = "'a'")
        public Optional<List<Box<Long>>> boxes(long result) {
            return Optional.of(List.of(new Box<>(result)));
        }

        @Cacheable(cacheNames = "results", key = "'a'", sync = true)
        public long primitive(long result) {
            return result;
        }

        @Cacheable(cacheNames = "results", key = "#p0")
        public Page<String> page(Pageable request, String result) {
            return new PageImpl<>(List.of(result), request, 50);
        }

        @Cacheable(cacheNames = "results", key = "#p0", sync = true)
        public <T> Mono<T> mono(Object key, Mono<T> result) {
            return result;
        }

        @Cacheable(cacheNames = "results", key = "'a'", sync = true)
        public Flux<Long> flux(long result) {
            return Flux.just(result);
        }
    }

    private final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();

    /** Identifies the threads of this test's cache manager. */
    private final ClassLoader loader = new ClassLoader(getClass().getClassLoader()) {};

    private Methods methods;
    private Cache cache;

    abstract Holdfast holdfast();

    abstract CacheOptions options();

    @BeforeEach
    void open() {
        var manager = HoldfastCacheManager.builder(holdfast())
                .defaults(options())
                .packages(List.of("io.holdfast.spring"))
                .classLoader(loader)
                .build();
        context.registerBean(CacheManager.class, () -> manager);
        context.register(Caching.class, Methods.class);
        context.refresh();
        methods = context.getBean(Methods.class);
        cache = manager.getCache("results");
        cache.clear();
    }

    @AfterEach
    void close() {
        context.close();
    }

    private long threadCount() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread ->
                        thread.getName().startsWith("holdfast-cache") && thread.getContextClassLoader() == loader)
                .count();
    }

    @Test
    void hitEqualsGeneratedResult() {
        var generator = new GeneratedValues(GeneratedValues.SEED);
        for (int i = 0; i < 10; i++) {
            var result = new Box<>(generator.value(3));
            cache.evict("a");
            methods.plain(result);
            assertThat(methods.sync("miss")).isEqualTo(result);
        }
    }

    @Test
    void pagesAreCachedByTheirRequest() {
        var first = methods.page(PageRequest.of(0, 1), "first");
        assertThat(methods.page(PageRequest.of(1, 1), "second")).containsExactly("second");
        assertThat(methods.page(PageRequest.of(0, 1), "miss")).isEqualTo(first);
    }

    @Test
    void uncacheableResultIsReturnedAndEvictsThePreviousValue() {
        for (var result : List.of(new Object(), "é".repeat(600_000))) {
            cache.put("a", "previous");
            cache.put("a", result);
            assertThat(methods.plain(result)).isSameAs(result);
            assertThat(methods.sync(result)).isSameAs(result);
            assertThat(methods.mono("a", Mono.just(result)).block(TIMEOUT)).isSameAs(result);
            assertThat(cache.get("a")).isNull();
        }
    }

    @Test
    void entryOfAFormerReturnTypeIsReplaced() {
        for (var former : List.of("text", List.of("text"), List.of(new Box<>("text")))) {
            cache.put("a", former);
            assertThat(methods.boxes(1)).contains(List.of(new Box<>(1L))).isEqualTo(methods.boxes(2));
        }
        assertThat(methods.flux(1).blockLast(TIMEOUT))
                .isEqualTo(1)
                .isEqualTo(methods.flux(2).blockLast(TIMEOUT));
        cache.put("a", null);
        assertThat(methods.primitive(1)).isEqualTo(1).isEqualTo(methods.primitive(2));
    }

    @Test
    void subscribersShareOneLoadAndABoundedNumberOfThreads() {
        var loads = new AtomicInteger();
        var gate = new CompletableFuture<String>();
        var source = Mono.fromFuture(gate).doOnSubscribe(subscription -> loads.incrementAndGet());
        var results = Flux.range(0, 100)
                .flatMap(i -> methods.mono("shared", source))
                .collectList()
                .toFuture();
        assertThat(methods.mono("b", Mono.just("unblocked")).block(TIMEOUT)).isEqualTo("unblocked");
        gate.complete("value");

        assertThat(Mono.fromFuture(results).block(TIMEOUT)).hasSize(100).containsOnly("value");
        assertThat(loads).hasValue(1);
        assertThat(threadCount())
                .isBetween(1L, (long) CacheExecutors.REQUEST_THREADS + CacheExecutors.CALLBACK_THREADS);
        context.close();
        await().atMost(TIMEOUT).until(() -> threadCount() == 0);
    }

    @Test
    void loadersThatJoinOtherCacheReadsDoNotDeadlock() {
        int count = CacheExecutors.CALLBACK_THREADS + 4;
        var started = new AtomicInteger();
        var allStarted = new CompletableFuture<Void>();
        var nested = Mono.fromSupplier(() -> {
            if (started.incrementAndGet() == count) {
                allStarted.complete(null);
            }
            allStarted.join();
            return cache.retrieve("inner").join() == null;
        });
        assertThat(Flux.range(0, count)
                        .flatMap(key -> methods.mono(key, nested))
                        .count()
                        .block(TIMEOUT))
                .isEqualTo(count);
    }
}
