package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.Holdfast;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.cache.Cache;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Tests a transaction-aware cache, observed through a second cache manager that ignores transactions. */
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
                .transactionAware(true)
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
        return observer.get(key, String.class);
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
                observer.get("a", () -> "old");
                assertThat(cache.get("a", () -> "new")).isEqualTo("new");
            });
            assertThat(observed("a")).isNull();
        }
    }

    @Test
    void loadedValueIsCachedAtCommitUnlessEvictedMeanwhile() {
        commit(() -> {
            cache.get("cleared", () -> "outdated");
            observer.clear();
            cache.get("evicted", () -> "outdated");
            observer.evict("evicted");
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
    void valueIsNotCachedIfItsKeyWasEvictedSinceTheTransactionBegan() {
        new TransactionObserver().postProcessBeforeInitialization(transactions, "transactionManager");
        var remote = HoldfastCacheManager.builder(holdfast())
                .transactionAware(true)
                .build()
                .getCache("transactions");
        for (boolean isReadOnly : List.of(false, true)) {
            template.setReadOnly(isReadOnly);
            for (var eviction : List.<Runnable>of(() -> remote.evict("a"), remote::clear, () -> cache.evict("a"))) {
                commit(() -> {
                    CompletableFuture.runAsync(eviction, task -> new Thread(task).start())
                            .join();
                    assertThat(cache.get("a", () -> "outdated")).isEqualTo("outdated");
                });
                assertThat(observed("a")).isNull();
                commit(() -> cache.get("a", () -> "current"));
                assertThat(observed("a")).isEqualTo("current");
            }
        }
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
