package io.holdfast.spring;

import io.holdfast.client.CacheEntry;
import io.holdfast.client.Content;
import io.holdfast.client.SharedCache;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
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
    private final ResolvableType valueType;

    /** Whether this is the view for one call of a {@code @Cacheable} method, whose put stores the result of its miss. */
    private final boolean isForLoad;

    /** The start of the call if this is the view for a {@code @CachePut} method outside a transaction; otherwise null. */
    private final ChangeMarkers.Start start;

    /** The version that the result of the miss must replace; null if it must not be shared. */
    private volatile Long reserved;

    HoldfastCache(String name, CacheStore store, CacheExecutors executors) {
        this.name = name;
        this.store = store;
        this.executors = executors;
        writes = new CacheWriteQueue(name, executors.requests);
        loads = new CacheLoads(store, executors);
        valueType = ResolvableType.NONE;
        isForLoad = false;
        start = null;
    }

    private HoldfastCache(HoldfastCache cache, ResolvableType valueType, ChangeMarkers.Start start) {
        name = cache.name;
        store = cache.store;
        executors = cache.executors;
        writes = cache.writes;
        loads = cache.loads;
        this.valueType = valueType;
        this.start = start;
        isForLoad = start == null;
    }

    /**
     * Returns a view for one lookup and the put that may follow it. Values of other types are misses, and the put has no
     * effect if the key has changed since the lookup.
     */
    HoldfastCache forLoad(ResolvableType type) {
        return new HoldfastCache(this, type, null);
    }

    /**
     * Returns the cache for a put that follows a method. The put evicts if another thread has changed its key meanwhile.
     *
     * @param mayHit whether a hit may replace the call, which must then cost no further request
     */
    HoldfastCache forPut(boolean mayHit) {
        if (executors.isNonBlockingThread()) {
            return this;
        }
        if (!Transactions.isActive()) {
            return new HoldfastCache(this, valueType, mayHit ? ChangeMarkers.Start.unknown() : store.start());
        }
        if (!mayHit) {
            transaction().beforePut();
        }
        return this;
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
        var transaction = usedTransaction();
        if (transaction == null || !transaction.hasChanged(cacheKey)) {
            return read(cacheKey, transaction, EarlierReads::startNanos);
        }
        var hit = decode(cacheKey, transaction.get(cacheKey));
        if (hit == null && isForLoad) {
            transaction.reserveUnshared(cacheKey, null);
        }
        return hit;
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
            try {
                return loader.call();
            } catch (Exception e) {
                throw new ValueRetrievalException(key, loader, e);
            }
        };
        if (isChangedInTransaction(cacheKey)) {
            return cast(getOrLoad(key, unchecked));
        }
        Supplier<Object> withoutLease = () -> loads.getWithoutLease(
                cacheKey,
                () -> store.format.decode(
                        cacheKey, fresh(cacheKey, store.getIncludingStale(cacheKey), usedTransaction()), valueType),
                () -> getOrLoad(key, unchecked),
                () -> Transactions.isActive()
                        ? transaction().filled(cacheKey)
                        : CompletableFuture.completedFuture(null));
        // The value may be uncommitted, and holding a fill lease until the commit would block other readers.
        return cast(
                isInReadWriteTransaction()
                        ? withoutLease.get()
                        : loads.get(cacheKey, valueType, unchecked, withoutLease));
    }

    private Object getOrLoad(Object key, Supplier<?> loader) {
        var view = forLoad(valueType);
        var hit = view.get(key);
        if (hit != null) {
            return hit.get();
        }
        var value = loader.get();
        view.put(key, value);
        return value;
    }

    @Override
    public CompletableFuture<ValueWrapper> retrieve(Object key) {
        var cacheKey = CacheKey.of(key);
        if (isChangedInTransaction(cacheKey)) {
            return CompletableFuture.completedFuture(
                    decode(cacheKey, transaction().get(cacheKey)));
        }
        var readNanos = EarlierReads.startNanos(); // the method runs on this thread if the response is fast enough
        return executors.onCallbackThread(writes.pending(cacheKey.slot())
                .thenApplyAsync(unused -> read(cacheKey, null, () -> readNanos), executors.requests));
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
        if (!isForLoad) {
            write(cacheKey, store.format.encode(cacheKey, value));
        } else if (reserved != null) {
            fill(cacheKey, store.format.encode(cacheKey, value), reserved);
        } else if (Transactions.isActive()) {
            transaction().fillUnshared(cacheKey, store.format.encode(cacheKey, value));
        }
    }

    private void fill(CacheKey key, Content content, long version) {
        if (content == null) {
            return;
        }
        if (isInReadWriteTransaction()) {
            transaction().fill(key, content, version);
        } else if (!executors.isNonBlockingThread()) {
            executors.runBlocking(() -> store.fill(key, version, content));
        } else if (!writes.isFull()) {
            writes.add(key.slot(), () -> store.fill(key, version, content));
        }
    }

    @Override
    public void evict(Object key) {
        write(CacheKey.of(key), null);
    }

    private void write(CacheKey key, Content content) {
        var transaction = transaction();
        if (transaction != null) {
            transaction.write(afterQueuedWrites(key), content);
        } else if (executors.isNonBlockingThread()) {
            var queued = writes.isFull() ? null : content;
            writes.add(key.slot(), () -> store.write(key, queued, start));
        } else {
            afterQueuedWrites(key);
            executors.runBlocking(() -> store.write(key, content, start));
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
        return isStored
                ? null
                : decode(cacheKey, store.get(cacheKey).map(CacheEntry::value).orElse(null));
    }

    /** Evicts immediately, and again after a commit, because other threads can reload the old value until then. */
    @Override
    public boolean evictIfPresent(Object key) {
        var cacheKey = afterQueuedWrites(CacheKey.of(key));
        var transaction = transaction();
        if (transaction != null) {
            transaction.write(cacheKey, null);
        }
        try {
            var previous = store.get(cacheKey).map(CacheEntry::value).orElse(null);
            return store.format.decode(cacheKey, previous, ResolvableType.NONE) != null;
        } finally {
            store.write(cacheKey, null, null); // also without an entry, to cancel a load in progress
        }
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
        return Transactions.isActive() ? CacheTransaction.current(store) : null;
    }

    private CacheTransaction usedTransaction() {
        return Transactions.isActive() ? CacheTransaction.ifUsed(store) : null;
    }

    private boolean isInReadWriteTransaction() {
        return Transactions.isActive() && !CacheTransaction.isReadOnly();
    }

    private boolean isChangedInTransaction(CacheKey key) {
        var transaction = usedTransaction();
        return transaction != null && transaction.hasChanged(key);
    }

    private ValueWrapper read(CacheKey key, CacheTransaction transaction, Supplier<Long> readNanos) {
        var entry = store.getIncludingStale(key);
        var placeholder = entry.isEmpty() && isForLoad ? store.reserve(key) : OptionalLong.empty();
        if (entry.isEmpty() && isForLoad && placeholder.isEmpty()) {
            entry = store.getIncludingStale(key); // another caller has written first
        }
        var hit = decode(key, fresh(key, entry, transaction));
        if (hit == null && isForLoad && (entry.isPresent() || placeholder.isPresent())) {
            long version = entry.isPresent() ? entry.get().version() : placeholder.getAsLong();
            reserved = store.mayCache(key, readNanos.get()) ? version : null;
            if (reserved == null && Transactions.isActive()) {
                transaction().reserveUnshared(key, version);
            }
        }
        return hit;
    }

    /** No lambda may capture the transaction, because its class requires spring-tx. */
    private static Content fresh(CacheKey key, Optional<CacheEntry> entry, CacheTransaction transaction) {
        if (entry.isEmpty() || entry.get().isStale()) {
            return null;
        }
        return transaction == null ? entry.get().value() : transaction.withFill(key, entry.get());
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
