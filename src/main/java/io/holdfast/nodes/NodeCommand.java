package io.holdfast.nodes;

import io.holdfast.core.Command;
import io.holdfast.core.FeatureBound;
import io.holdfast.core.Text;
import java.util.List;
import java.util.TreeSet;

/** The commands of the node registry. */
public sealed interface NodeCommand extends Command {

    /**
     * Registers a node, or updates its peer id and addresses.
     *
     * @param node the node's name, which never changes
     * @param peer its peer id in the Raft groups, which changes when the node loses its disk
     * @param address where other nodes reach its Raft server, host:port
     * @param client the URL at which clients reach it
     * @param forward the URL at which other nodes reach its HTTP server
     */
    record Enlist(String node, String peer, String address, String client, String forward) implements NodeCommand {

        public Enlist {
            NodeLimits.checkName(node);
            NodeLimits.checkName(peer);
            NodeLimits.checkPlace(address);
            NodeLimits.checkPlace(client);
            NodeLimits.checkPlace(forward);
        }
    }

    /** Starts the removal of a node from all its groups; one node at a time. */
    record Retire(String node, Cause cause) implements NodeCommand {

        public Retire {
            NodeLimits.checkName(node);
        }
    }

    /** Completes the removal of a node: its peer is in no group any more. */
    record Remove(String node, String peer) implements NodeCommand {

        public Remove {
            NodeLimits.checkName(node);
            NodeLimits.checkName(peer);
        }
    }

    /**
     * Assigns a data group to exactly these nodes.
     *
     * @param group the data group's number
     */
    record Allot(int group, List<String> nodes) implements NodeCommand {

        public Allot {
            NodeLimits.checkGroup(group);
            if (nodes.isEmpty() || nodes.size() > NodeLimits.COPIES_MAX) {
                throw new IllegalArgumentException(
                        "a data group must be assigned to 1 to " + NodeLimits.COPIES_MAX + " nodes");
            }
            nodes.forEach(NodeLimits::checkName);
            nodes = nodes.stream().sorted().distinct().toList();
        }
    }

    /**
     * Sets the labels and the role of a registered node.
     *
     * @param zone empty if the node has none
     * @param region empty if the node has none
     */
    record Locate(String node, String zone, String region, NodeRole role) implements NodeCommand, FeatureBound {

        public Locate {
            NodeLimits.checkName(node);
            if (!zone.isEmpty()) {
                NodeLimits.checkLabel("zone", zone);
            }
            if (!region.isEmpty()) {
                NodeLimits.checkLabel("region", region);
            }
        }

        /** The location of a node without labels and with the default role. */
        public static Locate unset(String node) {
            return new Locate(node, "", "", NodeRole.AUTO);
        }

        @Override
        public int featureLevel() {
            return TOPOLOGY;
        }
    }

    /** Sets the regions that should have the leaders, in order of preference; empty for no preference. */
    record PreferRegions(List<String> regions) implements NodeCommand, FeatureBound {

        public PreferRegions {
            regions = List.copyOf(regions);
            if (regions.size() > NodeLimits.LEADER_REGIONS_MAX) {
                throw new IllegalArgumentException(
                        "there must be at most " + NodeLimits.LEADER_REGIONS_MAX + " leader regions");
            }
            regions.forEach(region -> NodeLimits.checkLabel("region", region));
            if (new TreeSet<>(regions).size() < regions.size()) {
                throw new IllegalArgumentException("each leader region must be listed only once");
            }
        }

        @Override
        public int featureLevel() {
            return TOPOLOGY;
        }
    }

    /** Overrides the preferred leader of a data group, until nodes, labels, assignments or leader regions change. */
    record PreferLeader(int group, String node) implements NodeCommand, FeatureBound {

        public PreferLeader {
            NodeLimits.checkGroup(group);
            NodeLimits.checkName(node);
        }

        @Override
        public int featureLevel() {
            return TOPOLOGY;
        }
    }

    /**
     * Publishes an observation of the coordination group's leader as an event; changes no state.
     *
     * @param group empty unless a leader has changed
     * @param term 0 unless a leader has changed
     */
    record Report(Observation observation, String node, String group, long term) implements NodeCommand, FeatureBound {

        public Report {
            NodeLimits.checkName(node);
            Text.check("a group's name", group);
        }

        @Override
        public int featureLevel() {
            return TOPOLOGY;
        }
    }

    /** The subject of a {@link Report}. The order is part of the wire format. */
    enum Observation {
        LEADER_CHANGED,
        NODE_FAILED,
        NODE_RECOVERED
    }

    /** Why a node is removed. The order is part of the wire format. */
    enum Cause {
        REQUESTED,
        /** The node was unreachable for too long, and a spare node replaces it. */
        FAILED
    }
}
