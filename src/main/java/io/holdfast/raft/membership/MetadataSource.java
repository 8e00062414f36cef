package io.holdfast.raft.membership;

import static io.holdfast.nodes.NodePrimitive.NODES;

import io.holdfast.cluster.NoLeaderException;
import io.holdfast.core.GuardVerifier;
import io.holdfast.core.Machine;
import io.holdfast.core.MetadataMachine;
import io.holdfast.core.Primitive;
import io.holdfast.core.Scope;
import io.holdfast.raft.group.LocalGroup;
import io.holdfast.raft.group.LocalGroups;
import io.holdfast.raft.group.NodeRegistry;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.raft.peer.PeerRequest;
import io.holdfast.raft.peer.PeerRequest.HeldSection;
import io.holdfast.raft.peer.PeerResponse;
import io.holdfast.wire.Codec;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Serves a voter's metadata to the {@link MetadataCopy} of each node without a vote, and checks guards for them. */
public final class MetadataSource {

    /** The rows of a machine at one revision. They are encoded once, outside the lock of the state. */
    private final class Capture {
        private final Primitive<?, ?> primitive;
        private final MetadataMachine machine;
        private final long revision;
        private final List<Record> rows = new ArrayList<>();
        private @Nullable MetadataSection section;

        Capture(Primitive<?, ?> primitive, Machine<?> machine) {
            this.primitive = primitive;
            this.machine = (MetadataMachine) machine;
            this.revision = this.machine.revision();
            machine.save(rows::add);
        }

        /** Installing a snapshot replaces the machine, whose revisions then start again. */
        boolean isOf(MetadataMachine current) {
            return machine.equals(current) && revision == current.revision();
        }

        synchronized MetadataSection section() {
            if (section == null) {
                var bytes = new ByteArrayOutputStream();
                codec.rowSink(bytes).putAll(rows);
                section = MetadataSection.of(primitive, bytes.toByteArray());
            }
            return section;
        }
    }

    private record State(long index, List<Capture> captures) {}

    private final List<Primitive<?, ?>> primitives;
    private final Codec codec;
    private final Map<Integer, Capture> captures = new ConcurrentHashMap<>();

    public MetadataSource(List<Primitive<?, ?>> primitives, Codec codec) {
        this.primitives = LocalGroups.living(Scope.COORDINATION, primitives);
        this.codec = codec;
    }

    /** Answers {@link PeerRequest.FetchMetadata}; blocks until there is a change or the wait has ended. */
    public PeerResponse fetch(LocalGroup group, PeerRequest.FetchMetadata asked) {
        awaitFresh(group);
        var row = group.state().read(replica -> replica.machine(NODES).find(PeerDirectory.nodeOf(asked.peer())));
        if (row == null || !row.peer().equals(asked.peer())) {
            return new PeerResponse.Declined(asked.peer() + " is not registered");
        }
        if (asked.waitMillis() > 0) {
            awaitChange(group, asked);
        }
        return changes(group, asked.held());
    }

    /** Answers {@link PeerRequest.CheckGuard}. */
    public PeerResponse check(LocalGroup group, PeerRequest.CheckGuard asked) {
        awaitFresh(group);
        return new PeerResponse.GuardChecked(group.state()
                .read(replica -> primitives.stream()
                        .anyMatch(primitive -> primitive.number() == asked.primitive()
                                && replica.machine(primitive) instanceof GuardVerifier verifier
                                && verifier.refusal(asked.guard()) == null)));
    }

    private static void awaitFresh(LocalGroup group) {
        if (!group.isMember()) {
            throw new NoLeaderException("this node is not a voter");
        }
        group.awaitFresh();
    }

    private void awaitChange(LocalGroup group, PeerRequest.FetchMetadata asked) {
        var topics = capture(group).captures().stream()
                .map(capture -> capture.machine.changes())
                .toList();
        var waiters = group.state().topicWaiters();
        var parked = waiters.parkAll(topics);
        try {
            if (changes(group, asked.held()).chunks().isEmpty()) {
                parked.await(TimeUnit.MILLISECONDS.toNanos(asked.waitMillis()));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            topics.forEach(topic -> waiters.leave(topic, parked));
        }
    }

    private PeerResponse.Metadata changes(LocalGroup group, List<HeldSection> held) {
        var here = group.division();
        if (here == null) {
            throw new NoLeaderException("this node is stopping");
        }
        var state = capture(group);
        var leader = group.leader();
        return new PeerResponse.Metadata(
                state.index(),
                group.nowMillis(),
                here.getInfo().getCurrentTerm(),
                leader == null ? "" : leader.node(),
                NodeRegistry.peers(here),
                state.captures().stream()
                        .flatMap(capture -> capture.section().chunkAfter(held).stream())
                        .toList());
    }

    private State capture(LocalGroup group) {
        return group.state().read(replica -> {
            var current = new ArrayList<Capture>();
            for (var primitive : primitives) {
                Machine<?> machine = replica.machine(primitive);
                if (machine instanceof MetadataMachine metadata) {
                    current.add(captures.compute(
                            primitive.number(),
                            (_, last) -> last != null && last.isOf(metadata) ? last : new Capture(primitive, machine)));
                }
            }
            return new State(group.state().index(), current);
        });
    }
}
