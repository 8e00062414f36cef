package io.holdfast.spring;

import io.holdfast.client.CacheEntry;
import io.holdfast.client.Content;
import io.holdfast.client.SharedCache;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.springframework.cache.Cache;
import org.springframework.core.ResolvableType;

/**
 * Adapts a cache in the cluster to Spring's cache interface. It decides whether an operation runs immediately, after the
 * current transaction, or in the background.
 */
final class HoldfastCache implements Cache {

    final CacheStore store;
    final CacheWriteQueue writes;

    private final String name;
    private final CacheExecutors executors;
    private final CacheLoads loads;
    private final Consumer<String> onWrite;
    private final ResolvableType valueType;

    /** @param onWrite receives the name of the cache for each put, eviction and load */
    HoldfastCache(String name, CacheStore store, CacheExecutors executors, Consumer<String> onWrite) {
        this.name = name;
        this.store = store;
        this.executors = executors;
        this.onWrite = onWrite;
        writes = new CacheWriteQueue(name, executors.requests);
        loads = new CacheLoads(store, executors);
        valueType = ResolvableType.NONE;
    }

    private HoldfastCache(HoldfastCache cache, ResolvableType valueType) {
        name = cache.name;
        store = cache.store;
        executors = cache.executors;
        onWrite = cache.onWrite;
        writes = cache.writes;
        loads = cache.loads;
        this.valueType = valueType;
    }

    /** Returns a view of this cache in which values of other types are misses. */
    HoldfastCache expecting(ResolvableType type) {
        return new HoldfastCache(this, type);
    }

    @Override
    public String getName() {
        return name;
    }

    @Override
    public SharedCache getNativeCache() {
        return store.cache;
    }

    @Override
    public ValueWrapper get(Object key) {
        var cacheKey = afterQueuedWrites(CacheKey.of(key));
        return isChangedInTransaction(cacheKey) ? decode(cacheKey, transaction().get(cacheKey)) : read(cacheKey);
    }

    @Override
    public <T> T get(Object key, Class<T> type) {
        var hit = get(key);
        var value = hit == null ? null : hit.get();
        if (value != null && type != null && !type.isInstance(value)) {
            throw new IllegalStateException(
                    "the cached value is a " + value.getClass().getName() + ", not a " + type.getName());
        }
        return cast(value);
    }

    @Override
    public <T> T get(Object key, Callable<T> loader) {
        var cacheKey = afterQueuedWrites(CacheKey.of(key));
        Supplier<T> unchecked = () -> {
            onWrite.accept(name);
            try {
                return loader.call();
            } catch (Exception e) {
                throw new ValueRetrievalException(key, loader, e);
            }
        };
        var transaction = transaction();
        if (transaction != null && transaction.hasChanged(cacheKey)) {
            var hit = decode(cacheKey, transaction.get(cacheKey));
            return hit == null ? unchecked.get() : cast(hit.get());
        }
        boolean maySeeUncommittedData = transaction != null && !transaction.isReadOnly();
        return cast(
                maySeeUncommittedData
                        ? getOrLoadDeferred(cacheKey, unchecked, transaction)
                        : loads.get(
                                cacheKey,
                                valueType,
                                unchecked,
                                transaction == null ? any -> true : transaction::mayCache));
    }

    /** Detects evictions by the entry's version, because holding a fill lease until the commit would block other readers. */
    private Object getOrLoadDeferred(CacheKey key, Supplier<?> loader, CacheTransaction transaction) {
        var entry = store.get(key);
        var hit =
                decode(key, entry.map(found -> transaction.withFill(key, found)).orElse(null));
        if (hit != null) {
            return hit.get();
        }
        long version = entry.map(CacheEntry::version).orElseGet(() -> store.reserve(key));
        var value = loader.get();
        if (transaction.mayCache(key)) {
            transaction.fill(key, store.format.encode(key, value), version);
        }
        return value;
    }

    @Override
    public CompletableFuture<ValueWrapper> retrieve(Object key) {
        var cacheKey = CacheKey.of(key);
        if (isChangedInTransaction(cacheKey)) {
            return CompletableFuture.completedFuture(
                    decode(cacheKey, transaction().get(cacheKey)));
        }
        return executors.onCallbackThread(
                writes.pending(cacheKey.slot()).thenApplyAsync(unused -> read(cacheKey), executors.requests));
    }

    @Override
    public <T> CompletableFuture<T> retrieve(Object key, Supplier<CompletableFuture<T>> loader) {
        var cacheKey = CacheKey.of(key);
        if (isChangedInTransaction(cacheKey)) {
            return retrieve(key)
                    .thenCompose(
                            hit -> hit == null ? loader.get() : CompletableFuture.completedFuture(cast(hit.get())));
        }
        return cast(writes.pending(cacheKey.slot()).thenCompose(unused -> loads.retrieve(cacheKey, valueType, loader)));
    }

    @Override
    public void put(Object key, Object value) {
        var cacheKey = CacheKey.of(key);
        write(cacheKey, store.format.encode(cacheKey, value));
    }

    @Override
    public void evict(Object key) {
        write(CacheKey.of(key), null);
    }

    private void write(CacheKey key, Content content) {
        onWrite.accept(name);
        var transaction = transaction();
        if (transaction != null) {
            transaction.write(afterQueuedWrites(key), content);
        } else if (executors.isNonBlockingThread()) {
            var queued = writes.isFull() ? null : content;
            writes.add(key.slot(), () -> store.write(key, queued));
        } else {
            afterQueuedWrites(key);
            executors.runBlocking(() -> store.write(key, content));
        }
    }

    /** Takes effect immediately, even in a transaction. */
    @Override
    public ValueWrapper putIfAbsent(Object key, Object value) {
        var cacheKey = afterQueuedWrites(CacheKey.of(key));
        var content = store.format.encode(cacheKey, value);
        if (content != null && store.putIfAbsent(cacheKey, content)) {
            return null;
        }
        var entry = store.getIncludingStale(cacheKey);
        var hit = decode(
                cacheKey,
                entry.filter(found -> !found.isStale()).map(CacheEntry::value).orElse(null));
        if (hit != null || content == null) {
            return hit;
        }
        boolean isStored = entry.isPresent()
                ? store.replace(cacheKey, entry.get().version(), content)
                : store.putIfAbsent(cacheKey, content);
        return isStored ? null : read(cacheKey);
    }

    /** Evicts immediately, and again after a commit, because other threads can reload the old value until then. */
    @Override
    public boolean evictIfPresent(Object key) {
        onWrite.accept(name);
        var cacheKey = afterQueuedWrites(CacheKey.of(key));
        var transaction = transaction();
        if (transaction != null) {
            transaction.write(cacheKey, null);
        }
        var previous = store.get(cacheKey).map(CacheEntry::value).orElse(null);
        store.write(cacheKey, null); // also without an entry, to cancel a load in progress
        return store.format.decode(cacheKey, previous, ResolvableType.NONE) != null;
    }

    @Override
    public void clear() {
        var transaction = transaction();
        if (transaction != null) {
            writes.pending().join();
            transaction.clear();
        } else if (executors.isNonBlockingThread()) {
            writes.addClear(store::clear);
        } else {
            invalidate();
        }
    }

    /** Clears immediately, and again after a commit. Returns false, because the number of entries is unknown. */
    @Override
    public boolean invalidate() {
        onWrite.accept(name);
        var transaction = transaction();
        if (transaction != null) {
            transaction.clear();
        }
        writes.pending().join();
        store.clear();
        return false;
    }

    private CacheKey afterQueuedWrites(CacheKey key) {
        writes.pending(key.slot()).join();
        return key;
    }

    private CacheTransaction transaction() {
        return store.isTransactionAware() ? CacheTransaction.current(store) : null;
    }

    private boolean isChangedInTransaction(CacheKey key) {
        var transaction = transaction();
        return transaction != null && transaction.hasChanged(key);
    }

    private ValueWrapper read(CacheKey key) {
        return decode(key, store.get(key).map(CacheEntry::value).orElse(null));
    }

    private ValueWrapper decode(CacheKey key, Content entry) {
        var hit = store.format.decode(key, entry, valueType);
        (hit == null ? store.misses : store.hits).increment();
        return hit;
    }

    @SuppressWarnings("unchecked") // the interface leaves the type to the caller
    private static <T> T cast(Object value) {
        return (T) value;
    }
}
