package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.Holdfast;
import io.holdfast.client.SharedCache;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.Caching;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.interceptor.KeyGenerator;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;

/** Tests Spring's caching annotations against a real cluster. */
abstract class CachedMethodsContract {

    record Person(Long id, String name) {}

    /** Each cache miss returns the next number. */
    static class Methods {

        private final AtomicLong calls = new AtomicLong();

        public long calls() {
            return calls.get();
        }

        @Cacheable("main")
        public Long plain(String key) {
            return calls.incrementAndGet();
        }

        @Cacheable("main")
        public Long several(Object... parts) {
            return calls.incrementAndGet();
        }

        @Cacheable("main")
        public Long nothing(String key) {
            calls.incrementAndGet();
            return null;
        }

        @Cacheable(cacheNames = "main", sync = true)
        public Long once(String key) {
            return calls.incrementAndGet();
        }

        @Cacheable(cacheNames = "main", sync = true)
        public Long nothingOnce(String key) {
            calls.incrementAndGet();
            return null;
        }

        @Cacheable(cacheNames = "main", condition = "#p0 == 3")
        public Long onlyThree(int key) {
            return calls.incrementAndGet();
        }

        @Cacheable(cacheNames = "main", condition = "#p0 == 3", sync = true)
        public Long onlyThreeOnce(int key) {
            return calls.incrementAndGet();
        }

        @Cacheable(cacheNames = "main", unless = "#result > 10")
        public Long unlessLarge(long value) {
            return value;
        }

        @Cacheable(cacheNames = "main", key = "#p0")
        public Long byFirst(int first, int second) {
            return calls.incrementAndGet();
        }

        @Cacheable(cacheNames = "main", key = "#root.methodName")
        public Long byName(String key) {
            return calls.incrementAndGet();
        }

        @Cacheable(cacheNames = "main", key = "#p0")
        public String loading(String key, Supplier<String> source) {
            return source.get();
        }

        @Cacheable(cacheNames = "main", key = "#p0", cacheManager = "cacheManager", unless = "#result == 'skipped'")
        public String loadingByManager(String key, Supplier<String> source) {
            return source.get();
        }

        @Cacheable(cacheNames = "main", key = "#p0")
        public CompletableFuture<String> loadingLater(String key, Supplier<String> source) {
            return CompletableFuture.supplyAsync(source, Thread::startVirtualThread);
        }

        @Cacheable(cacheNames = "main", keyGenerator = "joined")
        public Long generated(String key) {
            return calls.incrementAndGet();
        }

        @Cacheable("main")
        public CompletableFuture<Long> later(String key) {
            return CompletableFuture.supplyAsync(calls::incrementAndGet);
        }

        @Cacheable(cacheNames = "main", sync = true)
        public CompletableFuture<Long> laterOnce(String key) {
            return key.isEmpty()
                    ? CompletableFuture.failedFuture(new IOException("test"))
                    : CompletableFuture.supplyAsync(calls::incrementAndGet);
        }

        @Cacheable(cacheNames = "main", sync = true)
        public Long failsOnce(String key) throws IOException {
            throw new IOException(key);
        }

        @Cacheable("main")
        public Long fails(String key) throws IOException {
            throw new IOException(key);
        }

        @CachePut("main")
        public Long update(String key) {
            return calls.incrementAndGet();
        }

        @CachePut(cacheNames = "main", condition = "#p0 == 3")
        public Long updateOnlyThree(int key) {
            return calls.incrementAndGet();
        }

        @CachePut(cacheNames = "main", key = "#result.id", unless = "#result == null")
        public Person save(Long id) {
            return id == null ? null : new Person(id, "Ann");
        }

        @CachePut(cacheNames = "main", key = "#result.id")
        public Person saving(Person person, Runnable afterCommit) {
            afterCommit.run();
            return person;
        }

        @CachePut(cacheNames = "main", key = "#p0.id", cacheManager = "cacheManager", unless = "#result.name == ''")
        public Person savingByManager(Person person, Runnable afterCommit) {
            afterCommit.run();
            return person;
        }

        @Cacheable(cacheNames = "main", key = "#p0", condition = "!#p1")
        @CachePut(cacheNames = "main", key = "#p0", condition = "#p1")
        public Long refreshable(String key, boolean isRefresh) {
            return calls.incrementAndGet();
        }

        @CacheEvict(cacheNames = "main", key = "#p0")
        public void evict(String key) {}

        @CacheEvict("main")
        public void evictUnlessItFails(String key) {
            throw new IllegalStateException("test");
        }

        @CacheEvict(cacheNames = "main", beforeInvocation = true)
        public void evictFirst(String key) {
            throw new IllegalStateException("test");
        }

        @CacheEvict(cacheNames = "main", allEntries = true)
        public void evictAll() {}

        @CacheEvict(cacheNames = "main", allEntries = true, beforeInvocation = true)
        public void evictAllFirst() {
            throw new IllegalStateException("test");
        }

        @Caching(cacheable = {@Cacheable("main"), @Cacheable("second")})
        public Long inBoth(String key) {
            return calls.incrementAndGet();
        }

        @Caching(evict = {@CacheEvict("main"), @CacheEvict(cacheNames = "second", key = "#p0 + 'A'")})
        public void evictBoth(String key) {}

        @Caching(put = {@CachePut("main"), @CachePut("second")})
        public Long updateBoth(String key) {
            return calls.incrementAndGet();
        }

        @Caching(cacheable = @Cacheable("main"), evict = @CacheEvict("second"))
        public Long move(String key) {
            return calls.incrementAndGet();
        }
    }

    @EnableCaching
    static class Configuration {}

    private AnnotationConfigApplicationContext context;
    private Methods methods;
    private Cache main;
    private Cache second;

    abstract Holdfast holdfast();

    abstract CacheOptions options();

    @BeforeEach
    void open() {
        context = new AnnotationConfigApplicationContext();
        context.registerBean(
                "cacheManager",
                CacheManager.class,
                () -> HoldfastCacheManager.builder(holdfast())
                        .namePrefix(UUID.randomUUID() + "-")
                        .initialTtl(Duration.ofMinutes(1))
                        .packages(List.of("io.holdfast.spring"))
                        .defaults(options())
                        .build());
        context.registerBean(
                "joined",
                KeyGenerator.class,
                () -> (target, method, parts) -> method.getName() + Arrays.toString(parts));
        context.register(Configuration.class, Methods.class);
        context.refresh();
        methods = context.getBean(Methods.class);
        main = context.getBean(CacheManager.class).getCache("main");
        second = context.getBean(CacheManager.class).getCache("second");
    }

    @AfterEach
    void close() {
        context.close();
    }

    @Test
    void methodRunsOncePerKey() {
        assertThat(methods.plain("a")).isEqualTo(1).isEqualTo(methods.plain("a"));
        assertThat(methods.plain("b")).isEqualTo(2);
        assertThat(methods.plain(null)).isEqualTo(3).isEqualTo(methods.plain(null));
        assertThat(methods.once("c")).isEqualTo(4).isEqualTo(methods.once("c"));
        assertThat(methods.several("a", 1, 2)).isEqualTo(5).isEqualTo(methods.several("a", 1, 2));
        assertThat(methods.several("a", 1)).isEqualTo(6);
        assertThat(main.get("a").get()).isEqualTo(1L);
    }

    private static Runnable elsewhere(Runnable work) {
        return () ->
                CompletableFuture.runAsync(work, Thread::startVirtualThread).join();
    }

    @Test
    void putThatAnotherChangeHasOvertakenEvicts() {
        var older = new Person(1L, "older");
        for (var change : List.<Runnable>of(
                () -> methods.saving(new Person(1L, "newer"), () -> {}),
                () -> main.put(1L, "newer"),
                () -> main.evict(1L),
                main::clear)) {
            methods.saving(older, elsewhere(change));
            assertThat(main.get(1L)).isNull();
            methods.savingByManager(older, elsewhere(change));
            assertThat(main.get(1L)).isNull();
        }
    }

    @Test
    void putIsKeptAfterEarlierChangesReadsOwnChangesAndThoseOfOtherKeys() {
        for (var harmless : List.of(
                elsewhere(() -> main.get(1L, () -> "loaded")),
                elsewhere(() -> main.evict(2L)),
                () -> main.evict(1L),
                main::clear)) {
            elsewhere(() -> main.evict(1L)).run();
            var person = methods.savingByManager(new Person(1L, "Ann"), harmless);
            methods.savingByManager(new Person(1L, ""), () -> {});
            assertThat(main.get(1L, Person.class)).isEqualTo(person);
        }
    }

    @Test
    void hitOfAMethodThatCanAlsoPutWritesNothing() {
        long loaded = methods.refreshable("a", false);
        assertThat(methods.refreshable("a", false)).isEqualTo(loaded);
        assertThat(((SharedCache) main.getNativeCache()).view("")).containsOnlyKeys("a");
        long refreshed = methods.refreshable("a", true);
        assertThat(methods.refreshable("a", false)).isEqualTo(refreshed).isNotEqualTo(loaded);
    }

    @Test
    void nullResultIsCached() {
        for (int time = 0; time < 2; time++) {
            assertThat(methods.nothing("a")).isNull();
            assertThat(methods.nothingOnce("b")).isNull();
            assertThat(methods.calls()).isEqualTo(2);
        }
        assertThat(main.get("a").get()).isNull();
    }

    @Test
    void conditionAndUnlessPreventCaching() {
        assertThat(methods.onlyThree(4)).isNotEqualTo(methods.onlyThree(4));
        assertThat(methods.onlyThree(3)).isEqualTo(methods.onlyThree(3));
        main.clear();
        assertThat(methods.onlyThreeOnce(4)).isNotEqualTo(methods.onlyThreeOnce(4));
        assertThat(methods.onlyThreeOnce(3)).isEqualTo(methods.onlyThreeOnce(3));
        methods.unlessLarge(10);
        methods.unlessLarge(11);
        assertThat(main.get(10).get()).isEqualTo(10L);
        assertThat(main.get(11)).isNull();
    }

    @Test
    void keyExpressionsAndGeneratorsSelectTheEntry() {
        assertThat(methods.byFirst(5, 1)).isEqualTo(methods.byFirst(5, 2)).isNotEqualTo(methods.byFirst(1, 5));
        assertThat(methods.byName("a")).isEqualTo(methods.byName("b"));
        assertThat(main.get("byName")).isNotNull();
        assertThat(methods.generated("a")).isEqualTo(methods.generated("a"));
        assertThat(main.get("generated[a]")).isNotNull();
    }

    @Test
    void methodExceptionIsPropagated() {
        assertThatThrownBy(() -> methods.fails("a"))
                .isInstanceOf(IOException.class)
                .hasMessage("a");
        assertThatThrownBy(() -> methods.failsOnce("a"))
                .isInstanceOf(IOException.class)
                .hasMessage("a");
    }

    @Test
    void resultOfAFutureIsCached() {
        assertThat(methods.later("a").join()).isEqualTo(1);
        assertThat(methods.later("a").join()).isEqualTo(1);
        assertThat(methods.laterOnce("b").join()).isEqualTo(2);
        assertThat(methods.laterOnce("b").join()).isEqualTo(2);
        assertThat(methods.plain("b")).isEqualTo(2);
        assertThatThrownBy(() -> methods.laterOnce("").join()).hasCauseInstanceOf(IOException.class);
    }

    @Test
    void asynchronousCallersShareAnEvictedLoadThatBeganAfterTheirCalls() throws Exception {
        var loads = new LinkedBlockingQueue<CompletableFuture<String>>();
        Supplier<CompletableFuture<String>> call = () -> main.retrieve("hot", () -> {
            var load = new CompletableFuture<String>();
            loads.add(load);
            return load;
        });
        var first = call.get();
        var earlier = loads.take();
        main.evict("hot");
        var waiters = Stream.generate(call).limit(20).toList();
        earlier.complete("earlier");

        int count = 0;
        while (!waiters.stream().allMatch(CompletableFuture::isDone)) {
            var load = loads.poll(100, TimeUnit.MILLISECONDS);
            if (load != null) {
                Thread.sleep(600); // longer than the interval of the waiters' polls
                main.evict("hot");
                load.complete("later");
                count++;
            }
        }

        assertThat(first.join()).isEqualTo("earlier");
        assertThat(waiters).extracting(CompletableFuture::join).containsOnly("later");
        assertThat(count).as("loads").isLessThan(10);
    }

    @Test
    void resultIsNotCachedIfItsKeyChangedDuringTheCall() {
        List<BiFunction<String, Supplier<String>, String>> calls = List.of(
                methods::loading,
                methods::loadingByManager,
                (key, source) -> methods.loadingLater(key, source).join());
        for (var call : calls) {
            for (var change : List.<Runnable>of(() -> main.evict("a"), main::clear, () -> main.put("a", "new"))) {
                main.evict("a");
                assertThat(call.apply("a", () -> {
                            change.run();
                            return "old";
                        }))
                        .isEqualTo("old");
                assertThat(call.apply("a", () -> "new")).isEqualTo("new");
                assertThat(call.apply("a", () -> "not cached")).isEqualTo("new");
            }
        }
    }

    @Test
    void callThatStoresNothingNeitherDelaysNorVoidsOthers() {
        assertThatThrownBy(() -> methods.fails("a")).isInstanceOf(IOException.class);
        assertThat(methods.loadingByManager("a", () -> "skipped")).isEqualTo("skipped");
        methods.loading("a", () -> {
            assertThat(methods.loadingLater("a", () -> "fast").join()).isEqualTo("fast");
            return "slow";
        });
        assertThat(main.get("a", String.class)).isEqualTo("fast");
    }

    @Test
    void evictsEntries() {
        var first = methods.plain("a");
        methods.evict("a");
        assertThat(main.get("a")).isNull();
        assertThat(methods.plain("a")).isNotEqualTo(first);
        assertThatThrownBy(() -> methods.evictUnlessItFails("a")).hasMessage("test");
        assertThat(main.get("a")).isNotNull();
        assertThatThrownBy(() -> methods.evictFirst("a")).hasMessage("test");
        assertThat(main.get("a")).isNull();
    }

    @Test
    void evictsAllEntries() {
        methods.plain("a");
        methods.plain("b");
        methods.evictAll();
        assertThat(main.get("a")).isNull();
        assertThat(main.get("b")).isNull();
        methods.plain("a");
        assertThatThrownBy(methods::evictAllFirst).hasMessage("test");
        assertThat(main.get("a")).isNull();
    }

    @Test
    void updatesEntries() {
        methods.plain("a");
        var updated = methods.update("a");
        assertThat(methods.plain("a")).isEqualTo(updated);
        methods.updateOnlyThree(1);
        methods.updateOnlyThree(3);
        assertThat(main.get(1)).isNull();
        assertThat(main.get(3)).isNotNull();
        methods.save(null);
        assertThat(main.get(42L)).isNull();
        assertThat(main.get(42L, Person.class)).isNull();
        assertThat(methods.save(42L)).isEqualTo(main.get(42L, Person.class));
    }

    @Test
    void usesSeveralCaches() {
        var value = methods.inBoth("a");
        assertThat(main.get("a").get()).isEqualTo(value);
        assertThat(second.get("a").get()).isEqualTo(value);
        second.put("aA", 1L);
        methods.evictBoth("a");
        assertThat(main.get("a")).isNull();
        assertThat(second.get("a")).isNotNull();
        assertThat(second.get("aA")).isNull();
        value = methods.updateBoth("a");
        assertThat(main.get("a").get()).isEqualTo(second.get("a").get()).isEqualTo(value);
        main.evict("a");
        assertThat(methods.move("a")).isEqualTo(methods.move("a"));
        assertThat(second.get("a")).isNull();
    }
}
