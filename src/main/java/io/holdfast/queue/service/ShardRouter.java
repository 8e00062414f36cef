package io.holdfast.queue.service;

import static io.holdfast.queue.catalog.QueueCatalogPrimitive.CATALOG;

import io.holdfast.cluster.ClusterException;
import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.cluster.DataGroup;
import io.holdfast.cluster.DataGroupReply;
import io.holdfast.cluster.DataGroups;
import io.holdfast.cluster.FeatureLevel;
import io.holdfast.cluster.NoLeaderException;
import io.holdfast.core.Request;
import io.holdfast.placement.HashSlots;
import io.holdfast.placement.SlotTable;
import io.holdfast.queue.QueueCommand;
import io.holdfast.queue.QueueName;
import io.holdfast.queue.QueueQuery;
import io.holdfast.queue.QueueQueryResult;
import io.holdfast.queue.QueueResult.Reason;
import io.holdfast.queue.QueueResult.Refused;
import io.holdfast.queue.Shard;
import io.holdfast.queue.TopicName;
import io.holdfast.queue.catalog.QueueCatalogResult;
import io.holdfast.queue.catalog.QueueDefinition;
import io.holdfast.web.ParallelCalls;
import io.holdfast.web.ProblemException;
import io.holdfast.web.RequestInput;
import io.holdfast.web.routing.DataGroupMutation;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/** Finds the data group of a queue shard, and sends it commands and queries. */
@Component
public final class ShardRouter {

    /** One of the ways to submit a request to a group. */
    interface Submitter {
        DataGroupReply submit(DataGroup group, Request request);
    }

    private final CoordinationGroup coordinationGroup;
    private final DataGroups groups;
    private final @Nullable SlotTable table;
    private final ParallelCalls parallelCalls;
    private final FeatureLevel featureLevel;

    ShardRouter(
            CoordinationGroup coordinationGroup,
            DataGroups groups,
            ParallelCalls parallelCalls,
            FeatureLevel featureLevel) {
        this.featureLevel = featureLevel;
        this.coordinationGroup = coordinationGroup;
        this.groups = groups;
        this.table = groups.count() == 0 ? null : SlotTable.striped(groups.count());
        this.parallelCalls = parallelCalls;
    }

    /**
     * The queue of this name, from the local copy of the catalog. An old version suffices, because the shards have the
     * settings that matter. Only if the queue is unknown here, the catalog is read linearizably.
     *
     * @throws ProblemException if the queue does not exist
     */
    public QueueDefinition queue(String name) {
        var queue = RequestInput.name(QueueName::new, name);
        var known = known(queue);
        return known != null ? known : current(queue);
    }

    /** The queue according to this node's replica of the catalog. */
    @Nullable
    public QueueDefinition known(QueueName queue) {
        return coordinationGroup.readLocal(CATALOG, (catalog, _) -> catalog.find(queue));
    }

    /**
     * The queue of this name, read linearizably: for operations that show a queue, so that it is never shown after its
     * deletion was acknowledged.
     *
     * @throws ProblemException if the queue does not exist
     */
    public QueueDefinition existing(String name) {
        return current(RequestInput.name(QueueName::new, name));
    }

    /** The queue of this name, read linearizably. */
    public QueueDefinition current(QueueName queue) {
        var found = find(queue);
        if (found == null) {
            throw new ProblemException(QueueProblems.unknown(queue));
        }
        return found;
    }

    /** Reads linearizably. */
    public @Nullable QueueDefinition find(QueueName queue) {
        return coordinationGroup.read(CATALOG, (catalog, _) -> catalog.find(queue));
    }

    /** Number of data groups over which a queue can be spread. */
    public int groupCount() {
        return groups.count();
    }

    public List<DataGroup> groups() {
        return IntStream.range(0, groups.count()).mapToObj(groups::group).toList();
    }

    /**
     * The data group of the shard.
     *
     * @throws ProblemException if the cluster was formed without data groups
     */
    public DataGroup groupOf(QueueDefinition queue, Shard shard) {
        return groupOf(queue.settings().topic(), shard);
    }

    private DataGroup groupOf(@Nullable TopicName topic, Shard shard) {
        return groupOf(shard.placementKey(topic), shard.number());
    }

    /** The data group of all subscriptions of the topic. */
    DataGroup groupOf(TopicName topic) {
        return groupOf(topic.value(), 0);
    }

    private DataGroup groupOf(String placementKey, int shard) {
        if (table == null) {
            throw new ProblemException(QueueProblems.noGroups());
        }
        return groups.group(table.group(HashSlots.of(placementKey, shard)));
    }

    /** Names the leader of a queue with one shard in the response, so that the client can save a hop next time. */
    void announceLeader(QueueDefinition queue, DataGroupMutation mutation) {
        if (queue.settings().shards() == 1) {
            announceLeader(groupOf(queue, of(queue, 0)), mutation);
        }
    }

    static void announceLeader(DataGroup group, DataGroupMutation mutation) {
        var leader = group.leader();
        if (leader != null) {
            mutation.queueLeader(leader.node());
        }
    }

    public static List<Shard> of(QueueDefinition queue) {
        return of(queue.queue(), queue.settings().shards());
    }

    private static List<Shard> of(QueueName queue, int shards) {
        return IntStream.range(0, shards)
                .mapToObj(number -> new Shard(queue, number))
                .toList();
    }

    /** The shard of the message group; all shards if it is null. */
    public static List<Shard> ofGroup(QueueDefinition queue, @Nullable String group) {
        return group == null ? of(queue) : List.of(of(queue, ShardKey.ofGroup(group)));
    }

    public static Shard of(QueueDefinition queue, ShardKey key) {
        return new Shard(queue.queue(), key.shard(queue.settings().shards()));
    }

    /**
     * The shard with this number.
     *
     * @throws ProblemException if the queue has no such shard
     */
    public static Shard of(QueueDefinition queue, int number) {
        if (number < 0 || number >= queue.settings().shards()) {
            throw ProblemException.badRequest(queue.queue() + " has shards 0 to "
                    + (queue.settings().shards() - 1) + "; there is no shard " + number);
        }
        return new Shard(queue.queue(), number);
    }

    /** Calls the function for all elements in parallel. */
    public <T, R> List<R> each(List<T> all, Function<T, R> work) {
        return parallelCalls.all(all, work);
    }

    /** Runs a linearizable query on a shard. */
    public <A extends QueueQueryResult> A ask(QueueDefinition queue, QueueQuery<A> inquiry) {
        return groupOf(queue, inquiry.shard()).ask(inquiry);
    }

    /**
     * Number of messages that can be received from the shard, according to the local replica; negative if this node
     * has no replica.
     */
    static long localAvailability(DataGroup group, Shard shard) {
        try {
            var seen = group.askLocal(new QueueQuery.CheckAvailability(shard));
            return seen == null ? -1 : seen.claimable();
        } catch (ClusterException _) {
            return -1;
        }
    }

    /**
     * Submits a command to its shard. If the shard does not exist yet, it is configured first, in the group
     * that the current definition of the queue selects.
     *
     * @param part the part of the request; see {@link DataGroupMutation#submit}
     */
    public DataGroupReply submit(QueueDefinition queue, DataGroupMutation mutation, String part, QueueCommand command) {
        return submit(queue, mutation, part, command, DataGroup::submit);
    }

    DataGroupReply submit(
            QueueDefinition queue, DataGroupMutation mutation, String part, QueueCommand command, Submitter submitter) {
        var shard = command.shard();
        var known = groupOf(queue, shard);
        var dataGroupReply = mutation.submit(known.name(), request -> submitter.submit(known, request), part, command);
        if (!isUnknownShard(dataGroupReply)) {
            return dataGroupReply;
        }
        var current = current(shard.queue());
        if (shard.number() < current.settings().shards()) {
            configure(current, shard);
            var group = groupOf(current, shard);
            dataGroupReply = mutation.submit(group, part, command);
            // Another key is safe only if the rejection is stored, because a retry starts with the first key again.
            if (isUnknownShard(dataGroupReply) && dataGroupReply.replayed()) {
                dataGroupReply = mutation.submit(group, part + "~", command);
            }
        }
        if (isUnknownShard(dataGroupReply)) {
            throw new NoLeaderException(shard + " has just been deleted or created again");
        }
        return dataGroupReply;
    }

    private static boolean isUnknownShard(DataGroupReply dataGroupReply) {
        return dataGroupReply.result() instanceof Refused(var reason) && reason == Reason.NO_SHARD;
    }

    /** Creates a shard or updates its settings. */
    void configure(QueueDefinition queue, Shard shard) {
        boolean isRecreated =
                coordinationGroup.readLocal(CATALOG, (catalog, _) -> catalog.mayHavePredecessor(queue.queue()));
        long first = isRecreated ? ShardSuccession.firstSequence(this, queue, shard) : 0;
        propose(queue, configuration(queue, shard).startingAt(first));
    }

    /** The command that gives a shard the queue's settings, and the newest rules that all nodes support. */
    public QueueCommand.Configure configuration(QueueDefinition queue, Shard shard) {
        return new QueueCommand.Configure(
                shard, queue.birth(), queue.version(), queue.settings(), featureLevel.agreed());
    }

    /** Configures all shards; returns the numbers of those that could not be reached. */
    public List<Integer> configure(QueueDefinition queue) {
        return unreachable(of(queue), shard -> configure(queue, shard));
    }

    /** Drops the shards of a deleted queue. One that cannot be reached now is dropped later, by the reconciler of its leader. */
    public void drop(QueueName queue, QueueCatalogResult.Deleted deleted) {
        var unused = unreachable(
                of(queue, deleted.shards()),
                shard -> propose(groupOf(deleted.topic(), shard), new QueueCommand.Drop(shard, deleted.birth())));
    }

    /** The highest feature level that all nodes support. */
    int agreedLevel() {
        return featureLevel.agreed();
    }

    /** Whether all nodes support the given feature level. */
    public boolean supports(int level) {
        return featureLevel.agreed() >= level;
    }

    /** Submits an idempotent command. */
    DataGroupReply propose(QueueDefinition queue, QueueCommand command) {
        return propose(groupOf(queue, command.shard()), command);
    }

    static DataGroupReply propose(DataGroup group, QueueCommand command) {
        return group.submit(Request.unkeyed(command));
    }

    /** Runs the action for each shard; returns the numbers of the shards that could not be reached. */
    private List<Integer> unreachable(List<Shard> shards, Consumer<Shard> action) {
        return each(shards, shard -> {
                    try {
                        action.accept(shard);
                        return -1;
                    } catch (ClusterException _) {
                        return shard.number();
                    }
                })
                .stream()
                .filter(number -> number >= 0)
                .toList();
    }

    /**
     * The longest wait in the shard's blocked groups, according to the local replica if there is one. Reads page by
     * page, so that a shard with many groups does not hold up its log.
     */
    public long oldestBlockedMillis(QueueDefinition queue, Shard shard) {
        var group = groupOf(queue, shard);
        long oldest = 0;
        var after = "";
        do {
            var query = new QueueQuery.OldestBlocked(shard, after);
            var page = group.askLocal(query);
            if (page == null) {
                page = group.ask(query);
            }
            oldest = Math.max(oldest, page.millis());
            after = page.next();
        } while (!after.isEmpty());
        return oldest;
    }
}
