package io.holdfast.raft.membership;

import io.holdfast.raft.group.LocalGroup;
import io.holdfast.raft.group.NodeRegistry;
import io.holdfast.raft.plan.LeaderSelection;
import java.util.List;

/** Applies {@link LeaderSelection} to this node's current view of the cluster. */
public record SuccessorSelection(NodeRegistry nodeRegistry, LinkSurvey links, int dataGroups) {

    public LeaderSelection leaderSelection() {
        return new LeaderSelection(
                nodeRegistry.view(), dataGroups, links.reachability().current());
    }

    /** The peers that may take over the group, best first; empty unless this node leads it. */
    public List<String> successors(LocalGroup group) {
        var led = LedGroups.of(group);
        return led == null
                ? List.of()
                : leaderSelection().successors(led, links.reachability().declining());
    }

    /** See {@link LeaderSelection#hasElectableSuccessor}. */
    public boolean hasElectableSuccessor(LocalGroup group) {
        var led = LedGroups.of(group);
        return led != null && leaderSelection().hasElectableSuccessor(led);
    }

    public boolean isLastChoice(String node) {
        return links.reachability().declining().contains(node);
    }
}
