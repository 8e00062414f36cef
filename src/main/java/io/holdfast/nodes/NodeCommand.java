package io.holdfast.nodes;

import io.holdfast.core.Command;
import java.util.List;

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
            if (group < 0 || group >= NodeLimits.GROUPS_MAX) {
                throw new IllegalArgumentException(
                        "a data group number must be from 0 to " + (NodeLimits.GROUPS_MAX - 1));
            }
            if (nodes.isEmpty() || nodes.size() > NodeLimits.COPIES_MAX) {
                throw new IllegalArgumentException(
                        "a data group must be assigned to 1 to " + NodeLimits.COPIES_MAX + " nodes");
            }
            nodes.forEach(NodeLimits::checkName);
            nodes = nodes.stream().sorted().distinct().toList();
        }
    }

    /** Why a node is removed. The order is part of the wire format. */
    enum Cause {
        REQUESTED,
        /** The node was unreachable for too long, and a spare node replaces it. */
        FAILED
    }
}
