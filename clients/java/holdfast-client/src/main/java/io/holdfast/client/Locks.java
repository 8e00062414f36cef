package io.holdfast.client;

import java.text.Normalizer;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.function.Consumer;

/**
 * Provides named distributed locks. A name is any text of up to 255 bytes; locks need not be created.
 *
 * <p>{@link #lock(String)} returns a lock that is owned by a thread, like those of {@code java.util.concurrent}. {@link
 * #acquire} returns a {@link Hold}, which can cover several locks and can be passed to another thread.
 */
public final class Locks {

    private static final int THREAD_NAME_MAX = 60;

    final LockRequests requests;
    final LockObserver observer;

    /** Written by each unlock and read by each lock, to establish the happens-before order of a lock. */
    final AtomicLong unlocks = new AtomicLong();

    private final String host;
    private final AtomicLong ownerCount = new AtomicLong();
    private final ThreadLocal<ThreadHolds> threadHolds = ThreadLocal.withInitial(() -> new ThreadHolds(newOwner()));

    Locks(LockRequests requests, String host, LockObserver observer) {
        this.requests = requests;
        this.host = host;
        this.observer = observer;
    }

    /** Normalizes a name to Unicode form C, as the server does. */
    static String normalized(String name) {
        return Normalizer.normalize(name, Normalizer.Form.NFC);
    }

    /** Returns the exclusive lock with the given name, without acquiring it. */
    public HoldfastLock lock(String name) {
        return new HoldfastLock(this, normalized(name), LockMode.X);
    }

    /** Returns the shared lock with the given name, without acquiring it. Its write lock is {@link #lock(String)}. */
    public HoldfastLock readLock(String name) {
        return new HoldfastLock(this, normalized(name), LockMode.S);
    }

    /**
     * Returns {@link #readLock(String)} and {@link #lock(String)} as a pair. A writer can downgrade by acquiring the
     * read lock and then releasing the write lock. A reader cannot upgrade: {@code tryLock} returns
     * {@code false}, and the other methods throw {@link IllegalMonitorStateException}.
     */
    public ReadWriteLock readWriteLock(String name) {
        var read = readLock(name);
        var write = lock(name);
        return new ReadWriteLock() {
            @Override
            public HoldfastLock readLock() {
                return read;
            }

            @Override
            public HoldfastLock writeLock() {
                return write;
            }
        };
    }

    /**
     * Acquires one or more locks atomically: all or none.
     *
     * @throws LockHeldException if the wait timed out
     * @throws DeadlockException if the wait is part of a deadlock; see {@link LockOptions}
     */
    public Hold acquire(Collection<String> names, LockOptions options) throws InterruptedException {
        var obstacle = new AtomicReference<>(unknownObstacle(String.join(", ", names)));
        var hold = tryAcquire(names, options, obstacle::set);
        return hold.orElseThrow(() -> new LockHeldException(obstacle.get()));
    }

    static LockObstacle unknownObstacle(String lock) {
        return new LockObstacle(lock, "", Duration.ZERO, 0, 0);
    }

    /** Acquires one lock; see {@link #acquire(Collection, LockOptions)}. */
    public Hold acquire(String name, LockOptions options) throws InterruptedException {
        return acquire(List.of(name), options);
    }

    /** Acquires one or more locks atomically, or returns empty if the wait times out. */
    public Optional<Hold> tryAcquire(Collection<String> names, LockOptions options) throws InterruptedException {
        return tryAcquire(names, options, obstacle -> {});
    }

    private Optional<Hold> tryAcquire(Collection<String> names, LockOptions options, Consumer<LockObstacle> obstacles)
            throws InterruptedException {
        var locks = Set.copyOf(names);
        if (locks.isEmpty()) {
            throw new IllegalArgumentException("at least one lock name is required");
        }
        var owner = options.owner == null ? newOwner() : new LockOwner(options.owner, true);
        return Optional.ofNullable(requests.acquire(locks, options, owner, Wait.of(options.wait), obstacles));
    }

    ThreadHolds threadHolds() {
        return threadHolds.get();
    }

    /** Returns an owner that is unique within the session and is named after the current thread and host. */
    LockOwner newOwner() {
        var thread = Thread.currentThread()
                .getName()
                .replaceAll("[^\\p{Alnum}._:/ -]", "_")
                .strip();
        var shown = thread.substring(0, Math.min(thread.length(), THREAD_NAME_MAX));
        return new LockOwner(shown + "#" + ownerCount.incrementAndGet() + "@" + host, false);
    }
}
