package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.Content;
import io.holdfast.client.EntryOptions;
import io.holdfast.client.Holdfast;
import io.holdfast.client.SharedCache;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.cache.Cache;
import org.springframework.cache.Cache.ValueRetrievalException;
import org.springframework.cache.interceptor.SimpleKey;
import org.springframework.cache.support.NullValue;

/** Tests the contract of Spring's cache interface with two clients of a real cluster. */
abstract class CacheContract {

    private static final Duration MINUTE = Duration.ofMinutes(1);

    private final String name = "contract-" + UUID.randomUUID();
    private Cache cache;
    private Cache remote;

    /** The clients of two processes. */
    abstract List<Holdfast> processes();

    abstract CacheOptions options();

    @BeforeEach
    void open() {
        cache = HoldfastCacheManager.builder(processes().get(0))
                .initialTtl(MINUTE)
                .defaults(options())
                .build()
                .getCache(name);
        remote = HoldfastCacheManager.builder(processes().get(1))
                .initialTtl(MINUTE)
                .defaults(options())
                .build()
                .getCache(name);
    }

    @Test
    void exposesNameAndNativeCache() {
        assertThat(cache.getName()).isEqualTo(name);
        assertThat(cache.getNativeCache()).isSameAs(cache.getNativeCache());
    }

    @Test
    void storedValueIsVisibleToAllClients() {
        assertThat(cache.get("a")).isNull();
        assertThat(cache.get("a", String.class)).isNull();
        assertThat(cache.get("a", Object.class)).isNull();
        cache.put("a", "value");
        for (var reader : List.of(cache, remote)) {
            assertThat(reader.get("a").get()).isEqualTo("value");
            assertThat(reader.get("a", String.class)).isEqualTo("value");
            assertThat(reader.get("a", Object.class)).isEqualTo("value");
            assertThat(reader.get("a", (Class<?>) null)).isEqualTo("value");
        }
    }

    @Test
    void nullIsCached() {
        for (var nothing : new Object[] {null, NullValue.INSTANCE}) {
            cache.put("a", "value");
            cache.put("a", nothing);
            assertThat(remote.get("a")).isNotNull();
            assertThat(remote.get("a").get()).isNull();
            assertThat(remote.get("a", String.class)).isNull();
        }
    }

    @Test
    void putIfAbsentKeepsAnExistingValue() {
        assertThat(cache.putIfAbsent("a", "first")).isNull();
        assertThat(remote.putIfAbsent("a", "second").get()).isEqualTo("first");
        assertThat(cache.get("a").get()).isEqualTo("first");
        assertThat(cache.putIfAbsent("b", null)).isNull();
        assertThat(cache.putIfAbsent("b", "second").get()).isNull();
    }

    @Test
    void keyDoesNotReadTheValueOfAnotherKeyWithTheSameText() {
        cache.put(new SimpleKey("a", "b"), "two arguments");
        assertThat(remote.get("[\"a\",\"b\"]", () -> "one argument")).isEqualTo("one argument");
        assertThat(cache.get(new SimpleKey("a", "b"))).isNull();
    }

    @Test
    void evictionAndClearAffectAllClients() {
        cache.put("a", 1);
        cache.put("b", 2);
        remote.evict("a");
        assertThat(cache.get("a")).isNull();
        assertThat(cache.get("b").get()).isEqualTo(2);
        assertThat(cache.evictIfPresent("b")).isTrue();
        assertThat(cache.evictIfPresent("b")).isFalse();
        assertThat(remote.get("b")).isNull();
        cache.put("a", 1);
        remote.clear();
        assertThat(cache.get("a")).isNull();
        cache.put("a", 1);
        cache.invalidate();
        assertThat(remote.get("a")).isNull();
    }

    private SharedCache rawEntries() {
        cache.clear(); // creates the cache
        return processes().getFirst().cache(name);
    }

    @Test
    void entryOfAnotherFormatIsAMissAndIsCleared() {
        var entries = rawEntries();
        entries.put("a", Content.jsonText("\"old\""), EntryOptions.defaults().tags("spring"));
        assertThat(cache.get("a")).isNull();
        cache.clear();
        assertThat(entries.get("a")).isEmpty();
    }

    @Test
    void evictionDuringTheReloadOfAnUnreadableEntryIsNotLost() {
        var entries = rawEntries();
        Supplier<String> loader = () -> {
            entries.delete("a");
            return "outdated";
        };
        entries.put("a", Content.jsonText("\"old\""));
        assertThat(cache.get("a", loader::get)).isEqualTo("outdated");
        assertThat(entries.get("a")).isEmpty();
        entries.put("a", Content.jsonText("\"old\""));
        assertThat(cache.retrieve("a", () -> CompletableFuture.supplyAsync(loader))
                        .join())
                .isEqualTo("outdated");
        assertThat(entries.get("a")).isEmpty();
    }

    @Test
    void missingValueIsLoadedAndCached() {
        for (var value : new String[] {"value", null}) {
            cache.evict("a");
            String loaded = cache.get("a", () -> value);
            assertThat(loaded).isEqualTo(value);
            assertThat(remote.get("a").get()).isEqualTo(value);
            String found = remote.get("a", () -> {
                throw new IllegalStateException("expected a hit");
            });
            assertThat(found).isEqualTo(value);
        }
    }

    /** The next caller does not have to wait for the lease to expire. */
    @Test
    void failedLoaderReleasesTheFillLease() {
        assertThatThrownBy(() -> cache.get("a", () -> {
                    throw new UnsupportedOperationException("test");
                }))
                .isInstanceOf(ValueRetrievalException.class)
                .hasCauseInstanceOf(UnsupportedOperationException.class);
        long begin = System.nanoTime();
        assertThat(remote.get("a", () -> "value")).isEqualTo("value");
        assertThat(Duration.ofNanos(System.nanoTime() - begin)).isLessThan(Duration.ofSeconds(5));
    }

    @Test
    void loadsOnceForAllThreadsOfAllProcesses() throws Exception {
        var loads = new AtomicInteger();
        var readers = new ArrayList<Callable<Integer>>();
        for (int number = 0; number < 10; number++) {
            var reader = number % 2 == 0 ? cache : remote;
            readers.add(() -> reader.get("a", () -> {
                Thread.sleep(50);
                return loads.incrementAndGet();
            }));
        }
        var threads = Executors.newFixedThreadPool(readers.size());
        try {
            for (var reader : threads.invokeAll(readers)) {
                assertThat(reader.get()).isEqualTo(1);
            }
        } finally {
            threads.shutdownNow();
        }
    }
}
