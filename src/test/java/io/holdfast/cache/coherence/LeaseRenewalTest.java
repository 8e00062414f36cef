package io.holdfast.cache.coherence;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cache.CacheKey;
import io.holdfast.cache.CacheName;
import io.holdfast.cache.CacheQueryResult.Kind;
import io.holdfast.cache.partition.CachePrimitive;
import io.holdfast.cache.protocol.CopyGrant;
import io.holdfast.cache.protocol.InvalidationScope;
import io.holdfast.cluster.NoLeaderException;
import io.holdfast.core.Request;
import io.holdfast.web.ReplicaDataGroups;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.util.unit.DataSize;

/** Uses a clock that the test controls. */
class LeaseRenewalTest {

    private static final CacheKey A = new CacheKey(new CacheName("things"), "a");
    private static final Duration LEASE = Duration.ofSeconds(3);
    private static final Duration IDLE = Duration.ofSeconds(60);

    /** A home that returns every entry, and renews the lease during the request, as another thread would. */
    private final class RenewingHome implements HomeClient {

        @Override
        public CoherenceMessage.ReadReply ask(CacheKey key, long incarnation, long deadlineNanos) {
            leaseRenewal.tick(isSlow);
            var entryLookup = EntryLookups.of(Kind.NEGATIVE, 1);
            return new CoherenceMessage.ReadReply(
                    incarnation == 0 ? null : new CopyGrant(1, 1, incarnation, false), entryLookup, Long.MAX_VALUE);
        }

        @Override
        public HomeClient.Changed change(Request request, long incarnation, List<InvalidationScope.Dropped> dropped) {
            throw new UnsupportedOperationException();
        }
    }

    private boolean isSlow;
    private long millis = 1_000;
    private final SuspendAwareClock clock = new SuspendAwareClock(() -> millis * 1_000_000, () -> millis);
    private final ReplicaDataGroups.InMemory group = new ReplicaDataGroups(1, List.of(CachePrimitive.CACHE)).group(0);
    private final LocalCopies node = new LocalCopies(
            group,
            1 << 20,
            clock,
            new RenewingHome(),
            new RefreshMeters(new SimpleMeterRegistry()),
            Runnable::run,
            NoClients.create(),
            () -> {},
            _ -> {});
    private final LeaseRenewal leaseRenewal = new LeaseRenewal(
            "n1",
            node,
            clock,
            Runnable::run,
            new CoherenceProperties(DataSize.ofMegabytes(1), LEASE, IDLE, 1_000, 1_000, LEASE));

    private void read() {
        node.fetch(A, System.nanoTime() + 1_000_000_000);
    }

    private void pass(Duration time) {
        for (long end = millis + time.toMillis(); millis < end; millis += 50) {
            leaseRenewal.tick(isSlow);
        }
    }

    @Test
    void leaseThatExpiresWithCopiesIsCountedOnce() {
        read();
        read();
        assertThat(node.readable(A)).isNotNull();
        for (int i = 0; i < 5; i++) {
            group.failNext(() -> new NoLeaderException("nobody leads"));
        }

        pass(LEASE.multipliedBy(3));

        assertThat(node.readable(A)).isNotNull();
        assertThat(leaseRenewal.lapses()).isOne();
    }

    @Test
    void expiryOfAnUnusedLeaseIsNotCounted() {
        read();
        pass(LEASE.multipliedBy(2));
        read();
        assertThat(node.readable(A)).isNotNull();
        pass(IDLE.multipliedBy(2));
        assertThat(node.incarnation()).isZero();
        read();

        assertThat(leaseRenewal.lapses()).isZero();
    }

    @Test
    void slowNodeKeepsNoCopiesUntilItHasRecovered() {
        read();
        read();
        isSlow = true;
        pass(LEASE.multipliedBy(2));
        read();
        assertThat(node.readable(A)).isNull();

        isSlow = false;
        pass(LEASE);
        read();
        assertThat(node.readable(A)).isNotNull();
    }
}
