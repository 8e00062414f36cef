package io.holdfast.cache.coherence;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cache.CacheKey;
import io.holdfast.cache.CacheName;
import io.holdfast.cache.CacheQueryResult.Kind;
import io.holdfast.cache.ClientIdentity;
import io.holdfast.cache.ClientRenewal;
import io.holdfast.cache.Freshness;
import io.holdfast.cache.partition.CachePrimitive;
import io.holdfast.cache.protocol.CopyGrant;
import io.holdfast.cache.protocol.InvalidationScope;
import io.holdfast.cache.protocol.MessageToHome;
import io.holdfast.cache.protocol.MessageToNode;
import io.holdfast.core.Request;
import io.holdfast.testing.Eventually;
import io.holdfast.web.ReplicaDataGroups;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.springframework.util.unit.DataSize;

/** Tests that a node tells its home nothing that would let a change overtake the copy of a client. */
class ClientCopiesTest implements HomeClient {

    private static final CacheKey A = new CacheKey(new CacheName("things"), "a");
    private static final CacheKey B = new CacheKey(A.cache(), "b");
    private static final ClientIdentity CLIENT = new ClientIdentity("client", "", "");
    private static final Duration LEASE = Duration.ofSeconds(60);
    private static final CoherenceProperties PROPERTIES =
            new CoherenceProperties(DataSize.ofMegabytes(1), LEASE, LEASE, 1_000, 1_000, LEASE);

    private final List<MessageToHome> reports = new CopyOnWriteArrayList<>();
    private final List<Runnable> nearCacheTasks = new CopyOnWriteArrayList<>();
    private final SuspendAwareClock clock = new SuspendAwareClock(() -> 0, () -> 0);
    private final ClientCopies clients = new ClientCopies(PROPERTIES, Duration.ZERO, _ -> LEASE.toMillis(), () -> 0);
    private LocalCopies node = node(1 << 20);
    private LeaseRenewal renewal = new LeaseRenewal("n1", node, clock, Runnable::run, PROPERTIES);

    private LocalCopies node(long bytes) {
        var group = new ReplicaDataGroups(1, List.of(CachePrimitive.CACHE)).group(0);
        var meters = new RefreshMeters(new SimpleMeterRegistry());
        return new LocalCopies(
                group,
                bytes,
                clock,
                this,
                meters,
                nearCacheTasks::add,
                new LocalCopies.Clients(clients, 0),
                () -> {},
                reports::add);
    }

    @Override
    public CoherenceMessage.ReadReply ask(CacheKey key, long incarnation, long deadlineNanos) {
        var grant = incarnation == 0 ? null : new CopyGrant(1, 1, incarnation, true);
        return new CoherenceMessage.ReadReply(grant, EntryLookups.of(Kind.PRESENT, 1), 10_000);
    }

    @Override
    public Changed change(Request request, long incarnation, List<InvalidationScope.Dropped> dropped) {
        throw new AssertionError("the node has reported its copy as dropped");
    }

    private void fetch(CacheKey key) {
        node.fetch(key, System.nanoTime() + LEASE.toNanos());
    }

    /** Gives the node copies of A and B, and the client a copy of A. */
    private void grantA() {
        fetch(A);
        renewal.tick(false);
        fetch(A);
        fetch(B);
        clients.open("lease", CLIENT);
        assertThat(node.grant("lease", CLIENT, A))
                .as("the lifetime, less the allowance for drift")
                .isEqualTo(9_799);
    }

    @Test
    void invalidationIsAcknowledgedAfterTheClientAndDoesNotDelayOthers() {
        grantA();
        var poll = CompletableFuture.supplyAsync(() -> clients.poll("lease", CLIENT, 0));
        var orders = List.of(new MessageToNode.Invalidate(A, 1, 1), new MessageToNode.Invalidate(B, 1, 2));

        var done = node.applyBatch(new CoherenceMessage.HomeBatch("data-0", List.of(), orders, List.of(), List.of()));

        assertThat(done.lines()).extracting(MessageToHome.Invalidated::key).containsExactly(B);
        assertThat(poll.join().refusal()).isNull();
        assertThat(reports).isEmpty();
        assertThat(node.grant("lease", CLIENT, A)).isZero();
        clients.poll("lease", CLIENT, 1);
        assertThat(reports).singleElement().isInstanceOf(MessageToHome.Invalidated.class);
    }

    @Test
    void evictionIsReportedOnlyForEntriesThatNoClientHas() {
        node = node(1);
        renewal = new LeaseRenewal("n1", node, clock, Runnable::run, PROPERTIES);
        grantA();

        while (!nearCacheTasks.isEmpty()) {
            nearCacheTasks.removeFirst().run();
        }

        assertThat(node.hasCopies()).isFalse();
        assertThat(reports).containsExactly(new MessageToHome.Evicted(B, 1, 1));
    }

    @Test
    void writeDoesNotReportTheCopyAsDropped() {
        grantA();

        node.change(A, new Request(null, 0, null, CoherentCluster.write(A, "new", Freshness.NEVER_EXPIRES, List.of())));

        assertThat(node.readable(A)).as("kept until the home invalidates it").isNotNull();
    }

    @Test
    void stoppingNodeReleasesItsLeaseAfterItsClients() {
        grantA();

        clients.stop();
        var released = CompletableFuture.runAsync(renewal::giveUp, task -> new Thread(task).start());

        Eventually.until(() -> node.incarnation() == 0, "the node still uses its lease");
        assertThat(clients.poll("lease", CLIENT, 0).refusal()).isEqualTo(ClientRenewal.Refusal.GONE);
        assertThat(node.mayEndLease()).isFalse();
        assertThat(released).isNotDone();
        clients.close("lease", CLIENT);
        released.join();
    }
}
