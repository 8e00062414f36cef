package io.holdfast.raft.membership;

import io.holdfast.cluster.ClusterException;
import io.holdfast.cluster.ClusterNode;
import io.holdfast.cluster.NoLeaderException;
import io.holdfast.cluster.NotLeaderException;
import io.holdfast.cluster.StateReader;
import io.holdfast.core.Guard;
import io.holdfast.core.InMemoryKeyValueStore;
import io.holdfast.core.Machine;
import io.holdfast.core.Primitive;
import io.holdfast.disk.Identity;
import io.holdfast.raft.group.NodeSetup;
import io.holdfast.raft.peer.PeerClients;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.raft.peer.PeerRequest;
import io.holdfast.raft.peer.PeerResponse;
import io.holdfast.wire.Codec;
import java.io.ByteArrayInputStream;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The read-only copy of the node registry, the API keys and the catalogs on a data or edge node without a vote. It is
 * kept in memory, and updated by long-polling a voter. See docs/internals/membership.md.
 */
public final class MetadataCopy {

    /** An older copy is not used, because it may contain revoked keys. */
    static final Duration AGE_MAX = Duration.ofSeconds(5);

    private static final Duration POLL_WAIT = Duration.ofSeconds(1);

    /** Limits the rate of transfers while the metadata changes continuously. */
    private static final Duration POLL_PAUSE = Duration.ofMillis(20);

    /** Ends the transfer of a large section that keeps changing. */
    private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(30);

    private static final Logger LOG = LoggerFactory.getLogger(MetadataCopy.class);

    private final List<Primitive<?, ?>> primitives;
    private final Codec codec;
    private final PeerDirectory peerDirectory;
    private final VoterCalls voters;
    private final Supplier<Identity> identity;
    private volatile boolean inUse;
    private volatile @Nullable MetadataSnapshot snapshot;

    MetadataCopy(NodeSetup setup, Codec codec, PeerClients peerClients, Supplier<Identity> identity) {
        this.primitives = setup.primitives();
        this.codec = codec;
        this.peerDirectory = setup.members();
        this.voters = new VoterCalls(peerDirectory, peerClients, setup.tuning().readTimeout());
        this.identity = identity;
    }

    /** Keeps the copy up to date until this node becomes a voter or is removed, or the thread is interrupted. */
    public void start(Executor threads, BooleanSupplier isVoter) {
        inUse = !isVoter.getAsBoolean();
        threads.execute(() -> {
            try {
                String failure = null;
                while (isInUse() && !isVoter.getAsBoolean()) {
                    failure = poll(failure);
                    Thread.sleep(POLL_PAUSE);
                }
                inUse = false;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }

    /** Returns the reason of the failure, or null on success. */
    private @Nullable String poll(@Nullable String lastFailure) {
        try {
            var unused = fetch(lastFailure == null && leader() != null ? POLL_WAIT : Duration.ZERO);
            if (lastFailure != null) {
                LOG.info("the copy of the cluster's metadata is up to date");
            }
            return null;
        } catch (RuntimeException e) {
            var failure = String.valueOf(e.getMessage());
            if (!failure.equals(lastFailure) && !Thread.currentThread().isInterrupted()) {
                LOG.warn("cannot update the copy of the cluster's metadata: {}", failure);
            }
            return failure;
        }
    }

    /** Whether this node uses the copy in place of a replica of the coordination group. */
    public boolean isInUse() {
        return inUse && !identity.get().removed();
    }

    /** The last snapshot received, however old; null if there is none. */
    @Nullable
    MetadataSnapshot last() {
        return snapshot;
    }

    /** The last snapshot received; null unless it is recent enough to be used. */
    @Nullable
    MetadataSnapshot recent() {
        var known = snapshot;
        return known != null && known.age().compareTo(AGE_MAX) < 0 ? known : null;
    }

    /** The leader of the coordination group; null if none is known, or the copy is outdated. */
    public @Nullable ClusterNode leader() {
        var known = recent();
        return known == null ? null : peerDirectory.node(known.response().leader());
    }

    /** The failure of a request that needs more than the copy contains. */
    public ClusterException redirection() {
        var leader = leader();
        if (leader != null) {
            return new NotLeaderException(leader);
        }
        return new NoLeaderException(
                recent() == null
                        ? "this node has no vote, and no contact with a majority of the voters"
                        : "no leader is known; an election may be in progress");
    }

    /** Reads the copy, which may lag behind the cluster. */
    public <M extends Machine<?>, A extends @Nullable Object> A readLocal(
            Primitive<?, M> primitive, StateReader<M, A> reader) {
        return containing(primitive).read(primitive, reader);
    }

    /** Reads linearizably, at the cost of a round trip to a voter. */
    public <M extends Machine<?>, A extends @Nullable Object> A read(
            Primitive<?, M> primitive, StateReader<M, A> reader) {
        var unused = containing(primitive);
        return fetch(Duration.ZERO).read(primitive, reader);
    }

    /** Reads the copy after each update, until the result satisfies the condition or the timeout has passed. */
    public synchronized <M extends Machine<?>, A extends @Nullable Object> A await(
            Primitive<?, M> primitive, StateReader<M, A> reader, Predicate<A> settled, Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (true) {
            var answer = readLocal(primitive, reader);
            long left = deadline - System.nanoTime();
            if (left <= 0 || settled.test(answer)) {
                return answer;
            }
            try {
                TimeUnit.NANOSECONDS.timedWait(this, left);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return answer;
            }
        }
    }

    /** Has a voter check linearizably whether the guard holds. */
    public boolean holds(Primitive<?, ?> primitive, Guard guard) {
        return voters.ask(
                        new PeerRequest.CheckGuard(primitive.number(), guard),
                        Duration.ZERO,
                        PeerResponse.GuardChecked.class)
                .holds();
    }

    private MetadataSnapshot containing(Primitive<?, ?> primitive) {
        var known = recent();
        if (known == null || !known.machines().containsKey(primitive.number())) {
            throw redirection();
        }
        return known;
    }

    /** Each response compares all sections with one state of the voter, so the completed ones are consistent. */
    private MetadataSnapshot fetch(Duration wait) {
        var base = snapshot;
        var sections = new HashMap<Integer, MetadataSection>(base == null ? Map.of() : base.sections());
        var machines = new HashMap<Integer, Machine<?>>(base == null ? Map.of() : base.machines());
        long deadline = System.nanoTime() + TRANSFER_TIMEOUT.toNanos();
        while (System.nanoTime() - deadline < 0) {
            var held = sections.values().stream().map(MetadataSection::held).toList();
            var request = new PeerRequest.FetchMetadata(identity.get().peer(), held, wait.toMillis());
            var response = voters.ask(request, wait, PeerResponse.Metadata.class);
            for (var chunk : response.chunks()) {
                var section = MetadataSection.extend(sections.get(chunk.primitive()), chunk);
                sections.put(section.primitive(), section);
                if (section.isComplete()) {
                    load(section, machines);
                }
            }
            if (sections.values().stream().allMatch(MetadataSection::isComplete)) {
                return install(new MetadataSnapshot(response, System.nanoTime(), sections, machines));
            }
        }
        throw new NoLeaderException("the metadata changes faster than this node can receive it");
    }

    private void load(MetadataSection section, Map<Integer, Machine<?>> machines) {
        for (var primitive : primitives) {
            if (primitive.number() == section.primitive()) {
                if (section.version() > primitive.snapshotVersion()) {
                    throw new NoLeaderException(
                            "the voters use a later format for " + primitive.name() + "; upgrade this node");
                }
                Machine<?> machine = primitive.newMachine(new InMemoryKeyValueStore());
                machine.load(
                        codec.rowSource(
                                new ByteArrayInputStream(section.content().bytes())),
                        section.version());
                machines.put(primitive.number(), machine);
            }
        }
    }

    /** Concurrent transfers may finish in any order; the copy never returns to an earlier state. */
    private synchronized MetadataSnapshot install(MetadataSnapshot received) {
        var known = snapshot;
        if (known != null && known.response().index() > received.response().index()) {
            return known;
        }
        snapshot = received;
        voters.learn(received.response());
        notifyAll();
        return received;
    }
}
