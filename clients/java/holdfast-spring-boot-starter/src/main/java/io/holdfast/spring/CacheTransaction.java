package io.holdfast.spring;

import io.holdfast.client.CacheEntry;
import io.holdfast.client.Content;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** The changes of one transaction to one cache, which are applied after the commit. This class requires spring-tx. */
final class CacheTransaction implements TransactionSynchronization {

    private static final Logger LOG = LoggerFactory.getLogger(HoldfastCache.class);

    /**
     * @param content the new entry, or null for an eviction
     * @param version the version that the entry must still have, or null for a put or an eviction
     */
    private record Change(CacheKey key, Content content, Long version) {

        Change asEviction() {
            return new Change(key, null, null);
        }
    }

    /** Counts the unfinished instances of each thread, because searching the synchronizations takes longer than a hit. */
    private static final ThreadLocal<AtomicInteger> OPEN = ThreadLocal.withInitial(AtomicInteger::new);

    /** Kept because a JTA transaction can complete on another thread. */
    private final AtomicInteger open = OPEN.get();

    private final CacheStore store;
    private final CommitDeadline deadline;
    private final Map<String, Change> changes = new LinkedHashMap<>();

    /** The loaded values that only this transaction may read. They are never applied. */
    private final Map<String, Change> unshared = new HashMap<>();

    private final CompletableFuture<Void> completed = new CompletableFuture<>();
    private boolean isCleared;
    private ChangeMarkers.Start start;

    private CacheTransaction(CacheStore store) {
        this.store = store;
        deadline = CommitDeadline.current(store.requestLimit);
        open.incrementAndGet();
    }

    /** Returns the changes of the active transaction. */
    static CacheTransaction current(CacheStore store) {
        return Transactions.synchronization(
                CacheTransaction.class, found -> found.store == store, () -> new CacheTransaction(store));
    }

    /** Like {@link #current}, but may return null if the thread's transactions have changed and loaded nothing. */
    static CacheTransaction ifUsed(CacheStore store) {
        return OPEN.get().get() == 0 ? null : current(store);
    }

    static boolean isReadOnly() {
        return TransactionSynchronizationManager.isCurrentTransactionReadOnly();
    }

    /** Fixes the point after which the changes of others turn this transaction's puts into evictions. */
    void beforePut() {
        if (start == null) {
            start = store.start();
        }
    }

    /** Tests whether this transaction has written or evicted the key, and must therefore ignore the entry in the cluster. */
    boolean hasChanged(CacheKey key) {
        var change = changes.get(key.slot());
        return isCleared || (change != null && change.version() == null);
    }

    /** Returns the entry that this transaction has written or loaded, or null if there is none. */
    Content get(CacheKey key) {
        var change = latest(key);
        return change == null ? null : change.content();
    }

    private Change latest(CacheKey key) {
        return unshared.getOrDefault(key.slot(), changes.get(key.slot()));
    }

    /** Records a write, or an eviction if the content is null. */
    void write(CacheKey key, Content content) {
        if (content != null) {
            beforePut();
        }
        unshared.remove(key.slot());
        changes.put(key.slot(), new Change(key, content, null));
    }

    /** Records a loaded value, which is stored only if the entry still has the given version. */
    void fill(CacheKey key, Content content, long version) {
        if (!hasChanged(key)) {
            unshared.remove(key.slot());
            changes.put(key.slot(), new Change(key, content, version));
        }
    }

    /**
     * Begins the load of a value that must not be shared.
     *
     * @param version the version of the entry that the value stands in for, or null if this transaction has changed the key
     */
    void reserveUnshared(CacheKey key, Long version) {
        unshared.put(key.slot(), new Change(key, CacheEntryFormat.PLACEHOLDER, version));
    }

    /** Keeps the result of that load, unless this transaction has changed the key meanwhile. */
    void fillUnshared(CacheKey key, Content content) {
        unshared.computeIfPresent(key.slot(), (_, reserved) -> new Change(key, content, reserved.version()));
    }

    /** Returns the value that this transaction has loaded to replace the entry, or else the entry's own. */
    Content withFill(CacheKey key, CacheEntry entry) {
        var change = latest(key);
        return change != null && Objects.equals(change.version(), entry.version()) ? change.content() : entry.value();
    }

    /** Returns a future that completes once this transaction has no loaded value for the key that awaits the commit. */
    CompletableFuture<Void> filled(CacheKey key) {
        return !changes.containsKey(key.slot()) || hasChanged(key)
                ? CompletableFuture.completedFuture(null)
                : completed;
    }

    void clear() {
        unshared.clear();
        changes.clear();
        isCleared = true;
    }

    /** Runs first, so that other callbacks, which may notify other processes, find the cache up to date. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public void savepointRollback(Object savepoint) {
        convertToEvictions();
    }

    @Override
    public void afterCommit() {
        apply();
    }

    /** Handles an unknown outcome, and the changes that other {@code afterCommit} callbacks have made. */
    @Override
    public void afterCompletion(int status) {
        if (status == STATUS_UNKNOWN) {
            convertToEvictions();
        }
        if (status != STATUS_ROLLED_BACK) {
            apply();
        }
        open.decrementAndGet();
        completed.complete(null);
    }

    private void convertToEvictions() {
        unshared.clear();
        changes.replaceAll((slot, change) -> change.asEviction());
    }

    private void apply() {
        if (isCleared) {
            submit("all keys", store::clear);
        }
        changes.forEach((slot, change) -> {
            // In the background, a write could overwrite the value of a later transaction.
            var effective = deadline.isOver() ? change.asEviction() : change;
            submit("key " + slot, () -> apply(effective));
        });
        changes.clear();
        unshared.clear();
        isCleared = false;
    }

    private void apply(Change change) {
        if (change.version() == null) {
            store.write(change.key(), change.content(), start);
        } else {
            store.replace(change.key(), change.version(), change.content());
        }
    }

    private void submit(String keys, Runnable write) {
        deadline.run(
                write,
                failure -> LOG.error(
                        "Cache {} could not change {} after a transaction: {}",
                        store.cache.name(),
                        keys,
                        failure.getMessage()));
    }
}
