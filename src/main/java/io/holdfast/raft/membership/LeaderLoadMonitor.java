package io.holdfast.raft.membership;

import io.holdfast.cluster.ClusterException;
import io.holdfast.cluster.load.GroupRates;
import io.holdfast.core.FeatureMissingException;
import io.holdfast.nodes.NodeCommand.PreferLeader;
import io.holdfast.nodes.NodeResult;
import io.holdfast.placement.LeaderLoads;
import io.holdfast.placement.LeaderLoads.Leadership;
import io.holdfast.raft.group.LocalGroup;
import io.holdfast.raft.group.LocalGroups;
import io.holdfast.raft.group.NodeRegistry;
import io.holdfast.raft.peer.PeerDirectory;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Samples the request rates of all groups on the leader of the coordination group, and records the moves that {@link
 * LeaderLoads} proposes in the node registry. Each group's leader carries them out.
 */
public final class LeaderLoadMonitor {

    private static final Logger LOG = LoggerFactory.getLogger("io.holdfast.story");

    private final String self;
    private final NodeRegistry nodeRegistry;
    private final LeaderHints leaderHints;
    private final Predicate<String> isAlive;
    private final GroupRates groupRates;
    private final LeaderLoads loads = new LeaderLoads();

    /** @param isAlive tests the peer id of another node */
    public LeaderLoadMonitor(
            String self,
            NodeRegistry nodeRegistry,
            LeaderHints leaderHints,
            Predicate<String> isAlive,
            GroupRates groupRates) {
        this.self = self;
        this.nodeRegistry = nodeRegistry;
        this.leaderHints = leaderHints;
        this.isAlive = isAlive;
        this.groupRates = groupRates;
    }

    /**
     * Takes a sample; called about every second with a monotonic time.
     *
     * @param groups all groups in order, the coordination group first
     */
    public void tick(List<LocalGroup> groups, long nowMillis) {
        if (!nodeRegistry.hasRegistry() || !groups.getFirst().leads()) {
            loads.reset();
            return;
        }
        var measured = groupRates.requestsPerSecond();
        var leaderships = new ArrayList<Leadership>();
        var rates = new ArrayList<Double>();
        for (var group : groups) {
            var leadership = leadership(group);
            if (leadership == null) {
                loads.reset();
                return;
            }
            var rate = measured.get(group.name());
            if (rate == null) {
                return;
            }
            leaderships.add(leadership);
            rates.add(rate);
        }
        var move = loads.sample(leaderships, rates, nowMillis);
        if (move != null) {
            Thread.ofVirtual()
                    .name("leader-load")
                    .start(() -> submit(groups.get(move.group()).name(), move.node()));
        }
    }

    /** Returns null while the group lacks its leader or a member: the load is then not the usual one. */
    private @Nullable Leadership leadership(LocalGroup group) {
        if (LocalGroups.isCoordination(group)) {
            return new Leadership(self, List.of());
        }
        var here = group.division();
        if (here != null && group.leads()) {
            return leadership(self, NodeRegistry.peers(here));
        }
        var leader = leaderHints.leader(group.name());
        var led = leaderHints.of(group.name());
        return leader == null || led == null ? null : leadership(leader.node(), led.peers());
    }

    private @Nullable Leadership leadership(String leader, List<String> peers) {
        if (!peers.stream().allMatch(peer -> PeerDirectory.nodeOf(peer).equals(self) || isAlive.test(peer))) {
            return null;
        }
        var members = peers.stream().map(PeerDirectory::nodeOf).sorted().toList();
        return new Leadership(leader, nodeRegistry.topology().inLeaderRegion(members));
    }

    private void submit(String group, String node) {
        try {
            if (nodeRegistry.submit(new PreferLeader(LocalGroups.numberOf(group), node))
                    instanceof NodeResult.Recorded) {
                LOG.info("group={} is to be led by {}, to even out the load", group, node);
            }
        } catch (ClusterException | FeatureMissingException e) {
            LOG.info("group={} could not be given another preferred leader: {}", group, e.getMessage());
        }
    }
}
