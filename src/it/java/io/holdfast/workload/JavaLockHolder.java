package io.holdfast.workload;

import io.holdfast.client.Hold;
import io.holdfast.client.Holdfast;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.LockOptions;
import java.time.Duration;
import java.util.List;
import java.util.UUID;

/** Holds one lock with the Java client. */
public final class JavaLockHolder implements AutoCloseable {

    public static final String LOCK = "ledger";

    private final Holdfast holdfast;
    private final Hold hold;

    public JavaLockHolder(List<String> urls, Duration sessionTtl) throws InterruptedException {
        holdfast = Holdfast.builder()
                .nodes(urls.toArray(String[]::new))
                .sessionTtl(sessionTtl)
                .build();
        hold = holdfast.locks().acquire(LOCK, LockOptions.atOnce());
    }

    /** Whether the client still holds the lock. Once this is false, it stays false. */
    public boolean isHeld() {
        return hold.isHeld();
    }

    public long token() {
        return hold.token();
    }

    /** Acquires and releases another lock in the same session, and returns whether the cluster served that. */
    public boolean reachesCluster() {
        try (var _ = holdfast.locks().acquire(UUID.randomUUID().toString(), LockOptions.atOnce())) {
            return true;
        } catch (HoldfastException _) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while acquiring a lock", e);
        }
    }

    @Override
    public void close() {
        holdfast.close();
    }
}
