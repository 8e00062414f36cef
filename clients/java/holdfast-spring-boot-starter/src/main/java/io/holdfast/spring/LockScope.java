package io.holdfast.spring;

import io.holdfast.client.HoldfastLock;
import io.holdfast.client.LockMode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.Assert;
import org.springframework.util.ClassUtils;

/** Holds locks for a block of code and, if the block is part of a transaction, until that transaction completes. */
final class LockScope implements AutoCloseable {

    /** Whether {@link PersistenceContexts} can be loaded. */
    static final boolean HAS_HIBERNATE = Stream.of(
                    "org.hibernate.Session", "org.springframework.orm.jpa.EntityManagerHolder")
            .allMatch(name -> ClassUtils.isPresent(name, LockScope.class.getClassLoader()));

    private static final ThreadLocal<@Nullable LockScope> INNERMOST = new ThreadLocal<>();

    private final @Nullable LockScope outer = INNERMOST.get();
    private final List<String> names;
    private final Map<String, HeldLock> locks = new LinkedHashMap<>();

    /** The token of names that have no lock, which occurs only in an application's tests. */
    private final long stubToken;

    private boolean endsWithTransaction;
    private Runnable requireSaved = () -> {};

    private LockScope(List<String> names, long stubToken) {
        this.names = names;
        this.stubToken = stubToken;
    }

    /**
     * Acquires all of the locks or none, and updates the entities that were loaded earlier.
     *
     * @param lookup returns the lock for a name, or null if it is backed by a mock
     */
    static LockScope enter(List<String> names, Function<String, @Nullable HoldfastLock> lookup, Duration wait) {
        requireValid(wait);
        names.forEach(IdentityHashes::requireAbsent);
        var enclosing = INNERMOST.get();
        var scope = new LockScope(names, enclosing == null ? 1 : enclosing.stubToken);
        try {
            scope.acquire(lookup, wait);
        } catch (RuntimeException | Error e) {
            scope.releaseAll().forEach(e::addSuppressed);
            throw e;
        }
        if (Transactions.isActive()) {
            scope.endsWithTransaction = true;
            scope.locks.values().forEach(HeldLock::releaseAfterTransaction);
        }
        INNERMOST.set(scope);
        return scope;
    }

    /** Uses thread-owned locks, which are reentrant, and a common order, which prevents deadlocks between sets. */
    private void acquire(Function<String, @Nullable HoldfastLock> lookup, Duration wait) {
        boolean isOutermost = !HeldLock.existsOnThread() && !Transactions.isActive();
        long start = System.nanoTime();
        var remaining = wait;
        for (var name : new TreeSet<>(names)) {
            var lock = lookup.apply(name);
            if (lock != null) {
                locks.put(name, HeldLock.acquire(lock, remaining.isNegative() ? Duration.ZERO : remaining));
            }
            remaining = wait.minusNanos(System.nanoTime() - start);
        }
        if (locks.values().stream().anyMatch(held -> !held.isReentry)) {
            EarlierReads.refresh(names.getFirst());
            if (HAS_HIBERNATE && isOutermost) {
                requireSaved = PersistenceContexts.watchUnsavedChanges(names.getFirst());
            }
        }
    }

    static LockScope stub(long token) {
        var scope = new LockScope(List.of(), token);
        INNERMOST.set(scope);
        return scope;
    }

    static Duration requireValid(Duration wait) {
        Assert.isTrue(!wait.isNegative(), "the wait for a lock must not be negative");
        return wait;
    }

    /** Returns whether the mode is shared, and rejects the mode that a thread's lock does not have. */
    static boolean isShared(LockMode mode) {
        Assert.isTrue(mode == LockMode.X || mode == LockMode.S, "the mode must be X or S; for U, use Locks.acquire");
        return mode == LockMode.S;
    }

    static LockScope innermost() {
        var scope = INNERMOST.get();
        if (scope == null) {
            throw new IllegalStateException("the current thread is not in a @WithLock method or a withLock action;"
                    + " note that the annotation has no effect on calls from within the same object,"
                    + " and that a unit test needs CurrentLock.stub");
        }
        return scope;
    }

    long token() {
        return names.isEmpty() ? stubToken : token(names.get(0));
    }

    long token(String name) {
        Assert.isTrue(names.isEmpty() || names.contains(name), () -> name + " is not among the locks " + names);
        var held = locks.get(name);
        return held == null ? stubToken : held.token;
    }

    HoldfastLock lock() {
        var held = names.isEmpty() ? null : locks.get(names.get(0));
        if (held == null) {
            throw new IllegalStateException(
                    "a stubbed lock has only a token; let the mocked HoldfastTemplate return a HoldfastLock");
        }
        return held.lock;
    }

    /** Returns the result of the locked code, unless it stands for work that would run without the lock. */
    <T extends @Nullable Object> T requireComplete(T result) {
        Assert.state(
                result == null || !AsyncMethods.isIncomplete(result),
                () -> "the lock " + names.getFirst()
                        + " would be released before the result is complete; call join() or"
                        + " block() under the lock");
        return result;
    }

    @Override
    public void close() {
        INNERMOST.set(outer);
        var failures = endsWithTransaction ? List.<RuntimeException>of() : releaseAll();
        if (!failures.isEmpty()) {
            failures.stream().skip(1).forEach(failures.get(0)::addSuppressed);
            throw failures.get(0);
        }
        if (locks.values().stream().noneMatch(HeldLock::hasCommitted)) { // the caller must not repeat committed work
            requireSaved.run();
        }
    }

    private List<RuntimeException> releaseAll() {
        var failures = new ArrayList<RuntimeException>();
        for (var held : locks.values()) {
            try {
                held.release();
            } catch (RuntimeException e) {
                failures.add(e);
            }
        }
        return failures;
    }
}
