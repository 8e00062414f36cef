package io.holdfast.spring;

import io.holdfast.client.Holdfast;
import io.holdfast.client.Locks;
import java.time.Duration;
import org.springframework.integration.support.locks.ExpirableLockRegistry;
import org.springframework.integration.support.locks.RenewableLockRegistry;

/** The counterpart of {@link HoldfastLockRegistry} for Spring Integration 6, whose locks have no time to live. */
@SuppressWarnings({"rawtypes", "unchecked"}) // the interfaces are not generic in version 6
final class Integration6LockRegistry implements ExpirableLockRegistry, RenewableLockRegistry {

    private final Locks locks;
    private final LockNames names;

    Integration6LockRegistry(Holdfast holdfast, String prefix) {
        locks = holdfast.locks();
        names = new LockNames(prefix);
    }

    @Override
    public RegistryLock obtain(Object lockKey) {
        return new RegistryLock(this, locks.lock(names.of(lockKey)));
    }

    @Override
    public void renewLock(Object lockKey) {
        obtain(lockKey).renew();
    }

    @Override
    public void renewLock(Object lockKey, Duration ttl) {
        obtain(lockKey).extend(ttl);
    }

    /** Does nothing, because this registry does not cache locks. */
    @Override
    public void expireUnusedOlderThan(long age) {}
}
