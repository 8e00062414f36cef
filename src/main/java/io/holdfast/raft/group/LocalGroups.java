package io.holdfast.raft.group;

import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.core.Primitive;
import io.holdfast.core.Scope;
import io.holdfast.disk.DurableIndex;
import io.holdfast.disk.FormerMembership;
import io.holdfast.disk.Identity;
import io.holdfast.raft.log.AppliedState;
import io.holdfast.raft.log.ReplicaStateMachine;
import io.holdfast.raft.peer.PeerResponse;
import io.holdfast.raft.peer.RoundTrips;
import io.holdfast.raft.ratis.DurableReplyInterceptor;
import io.holdfast.raft.ratis.RatisServer;
import io.holdfast.raft.storage.DataDirectory;
import io.holdfast.raft.storage.LogBudget;
import io.holdfast.raft.storage.SharedStorage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * This node's replicas of the cluster's groups: the coordination group is the first, the data groups follow by number.
 * There are none until the node knows its cluster.
 */
public final class LocalGroups implements DurableReplyInterceptor.Disk, AutoCloseable {

    public static final String COORDINATION = CoordinationGroup.GROUP;

    private static final String DATA = "data-";

    /**
     * A group that is ready to be opened.
     *
     * @param isOnDisk whether its log was found, and is intact as far as can be verified without Ratis
     * @param isNew whether this node has never had a replica of it
     * @param lastIndex the last log index on disk; -1 if there is none
     * @param term the term on disk; 0 if there is none
     * @param members the members according to the disk
     */
    public record Prepared(
            LocalGroup group, boolean isOnDisk, boolean isNew, long lastIndex, long term, List<RaftPeer> members) {}

    private final NodeSetup setup;
    private final LocalNode node;
    private final DataDirectory data;
    private final SharedStorage sharedStorage;
    private final LogBudget budget;
    private final LocalGroup.Dependencies groupDependencies;
    private final Runnable onChange;
    private final ElectionTuner electionTuner;
    private final Map<RaftGroupId, StateMachine> machines = new ConcurrentHashMap<>();
    private final Map<String, DurableIndex> durableIndexes = new ConcurrentHashMap<>();
    private final Map<ByteString, BooleanSupplier> returning = new ConcurrentHashMap<>();

    public LocalGroups(
            NodeSetup setup,
            LocalNode node,
            DataDirectory data,
            SharedStorage sharedStorage,
            LogBudget budget,
            LocalGroup.Dependencies groupDependencies,
            Runnable onChange) {
        this.setup = setup;
        this.node = node;
        this.data = data;
        this.sharedStorage = sharedStorage;
        this.budget = budget;
        this.groupDependencies = groupDependencies;
        this.onChange = onChange;
        this.electionTuner = new ElectionTuner(
                setup.tuning(),
                Objects.requireNonNull(setup.node().dataDir()),
                groupDependencies.peerClients(),
                setup.members()::others,
                this::memberAddresses);
    }

    private List<String> memberAddresses() {
        return all().stream()
                .flatMap(group -> GroupLinks.others(group.division(), groupDependencies.peerClients()).stream())
                .distinct()
                .toList();
    }

    public ElectionTuner electionTuner() {
        return electionTuner;
    }

    public RoundTrips roundTrips() {
        return groupDependencies.peerClients().roundTrips();
    }

    public static boolean isCoordination(LocalGroup group) {
        return group.name().equals(COORDINATION);
    }

    public static String dataGroup(int number) {
        return DATA + number;
    }

    /** The number of the data group of this name; -1 for the coordination group. */
    public static int numberOf(String name) {
        return name.startsWith(DATA) ? Integer.parseInt(name, DATA.length(), name.length(), 10) : -1;
    }

    /** The id of the Raft group of this name in the cluster. */
    public static RaftGroupId idOf(String clusterId, String group) {
        return RaftGroupId.valueOf(UUID.nameUUIDFromBytes((clusterId + "/" + group).getBytes(StandardCharsets.UTF_8)));
    }

    /** The names of all groups of a cluster with this many data groups. */
    public static List<String> names(int dataGroups) {
        var names = new ArrayList<String>();
        names.add(COORDINATION);
        for (int number = 0; number < dataGroups; number++) {
            names.add(dataGroup(number));
        }
        return List.copyOf(names);
    }

    /** Creates this node's replica of each group; the Raft server may then open them. */
    public List<Prepared> prepare(Identity known) {
        var prepared = new ArrayList<Prepared>();
        try {
            for (var name : names(known.dataGroups())) {
                prepared.add(prepare(name, idOf(known.clusterId(), name)));
            }
        } catch (RuntimeException e) {
            prepared.forEach(one -> one.group().close());
            throw e;
        }
        node.replaceGroups(prepared.stream().map(Prepared::group).toList());
        return prepared;
    }

    private Prepared prepare(String name, RaftGroupId id) {
        var durableIndex = data.durableIndex(name, id);
        durableIndexes.put(name, durableIndex);
        var diagnosis = data.examine(name, id, durableIndex);
        boolean isOnDisk = diagnosis != null;
        long lastIndex =
                diagnosis == null ? DurableIndex.NONE : Math.max(diagnosis.lastIndex(), diagnosis.snapshotIndex());
        var group = make(name, id, durableIndex);
        group.state().trust().awaitComparison(lastIndex);
        var divergence = data.divergence(name);
        if (divergence != null) {
            group.state().trust().revoke(divergence);
        }
        return new Prepared(
                group,
                isOnDisk,
                !isOnDisk && data.formerMembership(name) == null,
                lastIndex,
                isOnDisk ? data.storedTerm(id) : 0,
                isOnDisk ? data.storedMembers(id) : List.of());
    }

    /** Undoes {@link #prepare(Identity)}; no group has been opened since. */
    public void forget() {
        all().forEach(LocalGroup::close);
        node.replaceGroups(List.of());
        machines.clear();
        closeFiles();
        durableIndexes.clear();
    }

    /** Closes the files that the groups write to until the Raft server has stopped. */
    public void closeFiles() {
        durableIndexes.values().forEach(DurableIndex::close);
    }

    private LocalGroup make(String name, RaftGroupId id, DurableIndex durableIndex) {
        var scope = name.equals(COORDINATION) ? Scope.COORDINATION : Scope.DATA;
        var living = living(scope, setup.primitives());
        var state = new AppliedState(living, groupDependencies.codec(), sharedStorage.of(living));
        var group = new LocalGroup(name, id, state, groupDependencies, onChange);
        if (scope == Scope.DATA) {
            group.leaderTasks()
                    .countOutages(data.clockFile(name), setup.runtime().clock());
        }
        machines.put(
                id,
                new ReplicaStateMachine(
                        name,
                        groupDependencies.codec(),
                        state,
                        group.listener(),
                        new ReplicaStateMachine.Disk(
                                setup.tuning(),
                                budget,
                                durableIndex,
                                sharedStorage.syncs(),
                                cause -> sharedStorage.failed(unwritable(name, cause)))));
        return group;
    }

    private static UncheckedIOException unwritable(String group, Throwable cause) {
        return new UncheckedIOException(
                "the log of " + group + " cannot be written: " + cause.getMessage()
                        + "; fix the disk and restart the node",
                cause instanceof IOException io ? io : new IOException(cause));
    }

    /**
     * Deletes the replica of a group that this node is no longer a member of; the group must be closed. From then on
     * the group is in the same state as on an empty disk, except for this peer's term and vote. If this fails it has
     * to be repeated.
     */
    public synchronized void deleteReplica(LocalGroup group, long term, long index) {
        group.close();
        group.state().feed().close();
        // A thread of the closed engine may still write its durable index, which must not affect the new replica.
        durableIndex(group).close();
        var durableIndex = data.durableIndex(group.name(), group.id());
        durableIndexes.put(group.name(), durableIndex);
        data.deleteReplica(group.name(), group.id(), durableIndex, term, index);
        var replacement = make(group.name(), group.id(), durableIndex);
        node.replaceGroups(
                all().stream().map(one -> one == group ? replacement : one).toList());
    }

    /** Opens a group on an empty disk, without members: the leader will send the configuration. */
    public void open(RatisServer ratisServer, LocalGroup group, PeerResponse.Admission admission) {
        if (data.formerMembership(group.name()) == null) {
            create(ratisServer, group, List.of());
        } else {
            var durableIndex = durableIndex(group);
            long enough = data.comeBack(group.name(), group.id(), durableIndex, admission.term(), admission.index());
            // Once the group relies on this node, the replica must not look as if it were still catching up after a
            // crash.
            durableIndex.storeAtOnceUntil(enough);
            returning.put(group.id().toByteString(), () -> durableIndex.value() < enough);
            group.reopen(ratisServer);
        }
    }

    /**
     * Creates a group on an empty disk. A replica that failed to start cannot be started again, so the node must exit. Its
     * directory is deleted, because the next start could take it for a group without members.
     */
    public void create(RatisServer ratisServer, LocalGroup group, List<RaftPeer> peers) {
        if (sharedStorage.failure() instanceof UncheckedIOException earlier) {
            throw earlier;
        }
        boolean wasEmpty = !data.hasLog(group.id());
        try {
            group.open(ratisServer, peers);
        } catch (RuntimeException e) {
            // After an interrupt, the group may still be starting.
            boolean isAbandoned = !Thread.currentThread().isInterrupted() && group.division() == null;
            if (wasEmpty && isAbandoned && data.hasLog(group.id()) && data.storedTerm(group.id()) == 0) {
                FormerMembership.deleteGroup(data.directory(group.id()));
                // A lack of threads has an exit code of its own.
                if (!ratisServer.hasLostThread()) {
                    sharedStorage.failed(unwritable(group.name(), e));
                }
            }
            throw e;
        }
    }

    /** Whether this node has rejoined the group but has not yet caught up to the log index at which it left. */
    public boolean isHeldBack(ByteString id) {
        var enough = returning.get(id);
        return enough != null && enough.getAsBoolean();
    }

    @Override
    public void forceVote(ByteString id) {
        ((ReplicaStateMachine) machine(RaftGroupId.valueOf(id))).forceVote();
    }

    @Override
    public long forcedIndex(ByteString id) {
        for (var group : all()) {
            if (group.id().toByteString().equals(id) && group.division() instanceof RaftServer.Division here) {
                return durableIndex(group).forced(here.getRaftLog()::getFlushIndex);
            }
        }
        return DurableIndex.NONE;
    }

    /** Whether this node left the group earlier. */
    public boolean isFormerMember(String name) {
        return data.formerMembership(name) != null;
    }

    private DurableIndex durableIndex(LocalGroup group) {
        return Objects.requireNonNull(durableIndexes.get(group.name()));
    }

    /** The primitives that run in groups of this scope. */
    public static List<Primitive<?, ?>> living(Scope scope, List<Primitive<?, ?>> primitives) {
        return primitives.stream()
                .filter(primitive -> primitive.scope() == scope)
                .toList();
    }

    public ReplicaStateMachine machine(LocalGroup group) {
        return (ReplicaStateMachine) machine(group.id());
    }

    /** The state machine of a group; the Raft server requests it when it opens the group. */
    public StateMachine machine(RaftGroupId id) {
        var machine = machines.get(id);
        if (machine == null) {
            throw new IllegalStateException("the Raft server has the unknown group " + id);
        }
        return machine;
    }

    public List<LocalGroup> all() {
        return node.groups();
    }

    public @Nullable LocalGroup named(String name) {
        return node.group(name);
    }

    @Override
    public void close() {
        all().forEach(LocalGroup::close);
    }
}
