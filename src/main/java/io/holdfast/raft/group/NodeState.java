package io.holdfast.raft.group;

import java.util.List;

/**
 * The part that this node's process plays in its cluster. {@code NodeParticipation} makes these transitions:
 *
 * <pre>
 * from                    to        when
 * Starting                Empty     the disk has no cluster id, or its diverged data was moved aside
 * Starting                Outdated  the disk is an older copy
 * Starting                Joining   the groups on the disk were recovered
 * Starting                Removed   the disk records the removal
 * Outdated                Empty     a majority serves without this node, whose data was moved aside
 * Outdated                Joining   an operator has accepted the disk
 * Empty                   Joining   the node founds the cluster, or has found it
 * Joining                 Spare     the cluster accepts no further voter
 * Spare                   Joining   a voter position has become free
 * Joining, Spare          Member    the node votes, or its role needs no vote
 * Joining, Spare, Member  Removed   another node reports the removal
 * any other               Refused   the settings, the disk or another node forbid this node to serve
 * </pre>
 *
 * The transitions from {@code Starting} follow the {@code StartupDecision}.
 */
public sealed interface NodeState {

    /** The data directory has not been examined yet. */
    record Starting() implements NodeState {}

    /** The node has no data, and asks the others whether to found the cluster or to join it. */
    record Empty() implements NodeState {}

    /**
     * The node keeps its groups closed, because its votes could lose acknowledged entries.
     *
     * @param groups the groups that must serve without this node before its data is moved aside
     */
    record Outdated(List<String> groups) implements NodeState {}

    /** The node knows its cluster, and is not known to be a voter yet. */
    record Joining() implements NodeState {}

    /** The node has no replica, and forwards all requests until a voter position becomes free. */
    record Spare() implements NodeState {}

    /** The node is a voter, a data node or an edge node. */
    record Member() implements NodeState {}

    /** The node never takes part again with this disk. It keeps running to report that. */
    record Removed() implements NodeState {}

    /**
     * The process must exit.
     *
     * @param reason the cause and its remedy
     */
    record Refused(String reason) implements NodeState {}

    /** Whether the table has this transition. */
    default boolean mayBecome(NodeState next) {
        boolean seeksVote = this instanceof Joining || this instanceof Spare;
        return switch (next) {
            case Starting _ -> false;
            case Empty _ -> this instanceof Starting || this instanceof Outdated;
            case Outdated _ -> this instanceof Starting;
            case Joining _ ->
                this instanceof Starting || this instanceof Outdated || this instanceof Empty || this instanceof Spare;
            case Spare _ -> this instanceof Joining;
            case Member _ -> seeksVote;
            case Removed _ -> this instanceof Starting || this instanceof Member || seeksVote;
            case Refused _ -> !(this instanceof Refused);
        };
    }
}
