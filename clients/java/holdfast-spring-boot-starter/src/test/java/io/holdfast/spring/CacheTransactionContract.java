package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.holdfast.client.Holdfast;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.cache.Cache;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Tests a cache in transactions, observed through a second cache manager on another thread. */
abstract class CacheTransactionContract {

    private final FakeTransactions transactions = new FakeTransactions();
    private final TransactionTemplate template = new TransactionTemplate(transactions);
    private Cache cache;
    private Cache observer;

    abstract Holdfast holdfast();

    abstract CacheOptions options();

    @BeforeEach
    void open() {
        cache = HoldfastCacheManager.builder(holdfast())
                .defaults(options())
                .build()
                .getCache("transactions");
        observer = HoldfastCacheManager.builder(holdfast())
                .defaults(options())
                .build()
                .getCache("transactions");
        cache.clear();
        cache.put("a", "old");
    }

    private void commit(Runnable work) {
        template.executeWithoutResult(status -> work.run());
    }

    private void rollBack(Runnable work) {
        template.executeWithoutResult(status -> {
            work.run();
            status.setRollbackOnly();
        });
    }

    private String observed(String key) {
        return elsewhere(() -> observer.get(key, String.class));
    }

    private static <T> T elsewhere(Supplier<T> work) {
        return CompletableFuture.supplyAsync(work, Thread::startVirtualThread).join();
    }

    @Test
    void putIsVisibleOnlyToItsTransactionUntilTheCommit() {
        commit(() -> {
            cache.put("a", "new");
            assertThat(cache.get("a", String.class)).isEqualTo("new");
            assertThat(cache.retrieve("a", () -> CompletableFuture.completedFuture("loaded"))
                            .join())
                    .isEqualTo("new");
            assertThat(observed("a")).isEqualTo("old");
        });
        assertThat(observed("a")).isEqualTo("new");
    }

    @Test
    void putThatALaterCommitHasOvertakenEvicts() {
        commit(() -> {
            cache.put("a", "older");
            cache.put("b", "undisputed");
            elsewhere(() -> template.execute(_ -> {
                observer.put("a", "newer");
                return "done";
            }));
        });
        assertThat(observed("a")).isNull();
        assertThat(observed("b")).isEqualTo("undisputed");
    }

    @Test
    void putAfterTheTransactionsOwnClearIsKept() {
        commit(() -> {
            cache.clear();
            cache.put("a", "new");
        });
        assertThat(observed("a")).isEqualTo("new");
    }

    @Test
    void hitRegistersNoSynchronization() {
        commit(() -> {
            assertThat(cache.get("a", String.class)).isEqualTo(cache.get("a", () -> "loaded"));
            assertThat(TransactionSynchronizationManager.getSynchronizations()).isEmpty();
        });
    }

    @Test
    void rollbackDiscardsPutsAndLoadedValues() {
        rollBack(() -> {
            cache.put("a", "uncommitted");
            cache.get("b", () -> "uncommitted");
        });
        assertThat(observed("a")).isEqualTo("old");
        assertThat(observer.get("b", () -> "committed")).isEqualTo("committed");
    }

    @Test
    void commitEvictsAValueThatAnotherReaderLoadedMeanwhile() {
        for (var eviction : List.<Runnable>of(
                () -> cache.evict("a"), () -> cache.evictIfPresent("a"), cache::clear, cache::invalidate)) {
            commit(() -> {
                eviction.run();
                elsewhere(() -> observer.get("a", () -> "old"));
                assertThat(cache.get("a", () -> "new")).isEqualTo("new");
                assertThat(cache.get("a", () -> "loaded twice")).isEqualTo("new");
            });
            assertThat(observed("a")).isNull();
        }
    }

    @Test
    void valueThatOnlyItsTransactionKeepsIsDroppedByEvictionsAndSavepoints() {
        Runnable savepointRollback = () -> TransactionSynchronizationManager.getSynchronizations()
                .forEach(each -> each.savepointRollback("savepoint"));
        for (var change : List.of(() -> cache.evict("a"), cache::clear, savepointRollback)) {
            commit(() -> {
                cache.evict("a");
                cache.get("a", () -> "before");
                change.run();
                cache.get("a", () -> {
                    change.run();
                    return "during";
                });
                assertThat(cache.get("a", () -> "after")).isEqualTo("after");
            });
        }
    }

    @Test
    void loadedValueIsCachedAtCommitUnlessEvictedMeanwhile() {
        commit(() -> {
            cache.get("cleared", () -> "outdated");
            elsewhere(observer::invalidate);
            cache.get("evicted", () -> "outdated");
            elsewhere(() -> observer.evictIfPresent("evicted"));
            cache.get("b", () -> "loaded");
            assertThat(cache.get("b", () -> "loaded twice")).isEqualTo("loaded");
        });
        assertThat(observed("cleared")).isNull();
        assertThat(observed("evicted")).isNull();
        assertThat(observed("b")).isEqualTo("loaded");
    }

    @Test
    void readOnlyTransactionCachesALoadedValueImmediately() {
        template.setReadOnly(true);
        rollBack(() -> cache.get("b", () -> "loaded"));
        assertThat(observed("b")).isEqualTo("loaded");
    }

    @Test
    void valueIsNotCachedIfItsKeyWasEvictedSinceASnapshotBegan() {
        transactions.hasSnapshot = true;
        new TransactionObserver().postProcessBeforeInitialization(transactions, "transactionManager");
        var remote = HoldfastCacheManager.builder(holdfast()).build().getCache("transactions");
        for (boolean isReadOnly : List.of(false, true)) {
            template.setReadOnly(isReadOnly);
            for (var eviction : List.<Runnable>of(() -> remote.evict("a"), remote::clear, () -> cache.evict("a"))) {
                commit(() -> {
                    CompletableFuture.runAsync(eviction, task -> new Thread(task).start())
                            .join();
                    assertThat(cache.get("a", () -> "outdated")).isEqualTo("outdated");
                    assertThat(cache.get("a", () -> "loaded twice")).isEqualTo("outdated");
                    elsewhere(() -> observer.evictIfPresent("a"));
                    assertThat(cache.get("a", () -> "reloaded")).isEqualTo("reloaded");
                });
                assertThat(observed("a")).isNull();
                commit(() -> cache.get("a", () -> "current"));
                assertThat(observed("a")).isEqualTo("current");
            }
        }
    }

    @Test
    void synchronizedCallersInTransactionsShareOneLoad() {
        var loads = new AtomicInteger();
        Supplier<Integer> call = () -> template.execute(status -> cache.get("b", () -> {
            Thread.sleep(1_000);
            return loads.incrementAndGet();
        }));
        var callers = Stream.generate(() -> CompletableFuture.supplyAsync(call, Thread::startVirtualThread))
                .limit(10)
                .toList();
        assertThat(callers).extracting(CompletableFuture::join).containsOnly(1);
    }

    @Test
    void synchronizedCallerNeitherAwaitsNorVoidsTheLoadOfAnOpenTransaction() {
        commit(() -> {
            cache.get("b", () -> "uncommitted");
            assertThat(elsewhere(() -> cache.get("b", () -> "other"))).isEqualTo("other");
            cache.get("c", () -> "first");
            Runnable failing = () -> cache.get("c", () -> Integer.parseInt("x"));
            assertThat(elsewhere(() -> catchThrowable(failing::run))).hasCauseInstanceOf(NumberFormatException.class);
        });
        assertThat(List.of(observed("b"), observed("c"))).containsExactly("other", "first");
    }

    @Test
    void newInnerTransactionCommitsIndependently() {
        rollBack(() -> {
            cache.put("a", "outer");
            commit(() -> cache.put("b", "inner"));
        });
        assertThat(observed("a")).isEqualTo("old");
        assertThat(observed("b")).isEqualTo("inner");
    }

    @Test
    void unknownOutcomeEvictsWrittenKeys() {
        transactions.failsToCommit = true;
        assertThatThrownBy(() -> commit(() -> cache.put("a", "new"))).hasMessage("connection lost");
        assertThat(observed("a")).isNull();
    }

    @Test
    void savepointRollbackEvictsWrittenKeys() {
        commit(() -> {
            cache.put("a", "new");
            TransactionSynchronizationManager.getSynchronizations()
                    .forEach(each -> each.savepointRollback("savepoint"));
        });
        assertThat(observed("a")).isNull();
    }

    @Test
    void evictionInAnAfterCommitCallbackIsApplied() {
        commit(() -> TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCommit() {
                cache.evict("a");
            }
        }));
        assertThat(observed("a")).isNull();
    }
}
