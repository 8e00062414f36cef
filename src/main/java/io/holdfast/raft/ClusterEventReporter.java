package io.holdfast.raft;

import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.cluster.EventFeed;
import io.holdfast.cluster.EventFeed.EventId;
import io.holdfast.cluster.MembershipState;
import io.holdfast.cluster.NodeStatus;
import io.holdfast.cluster.PeerState;
import io.holdfast.cluster.RaftGroupView;
import io.holdfast.core.FeatureMissingException;
import io.holdfast.core.Request;
import io.holdfast.nodes.NodeCommand.Observation;
import io.holdfast.nodes.NodeCommand.Report;
import io.holdfast.nodes.NodeRegistryEvent;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Publishes leader changes, node failures and recoveries in the event feed. The leader of the coordination group commits
 * each difference between what it observes and what has been published. Every voter follows the feed, so that it can
 * continue when it is elected. Not thread-safe.
 */
final class ClusterEventReporter {

    /** A leader that was itself cut off until recently needs a round of pings to see that the others are alive. */
    static final int FAILED_TICKS = 5;

    private final CoordinationGroup coordination;

    /** The last published leader of each group, or else the first that this node has seen. */
    private final Map<String, Report> leaders = new HashMap<>();

    private final Set<String> failed = new HashSet<>();
    private final Map<String, Integer> failedTicks = new HashMap<>();
    private EventId position = EventId.START;
    private boolean knowsAllGroups;

    ClusterEventReporter(CoordinationGroup coordination) {
        this.coordination = coordination;
    }

    void tick() {
        // Checked first: a leader's feed has all reports of its predecessors.
        boolean publishes = coordination.leads();
        if (!publishes) {
            failedTicks.clear();
        }
        follow(coordination.events());
        if (publishes || !knowsAllGroups) {
            var view = coordination.view();
            view.groups().forEach(group -> observe(group, publishes));
            knowsAllGroups = leaders.size() >= view.groups().size();
            if (publishes) {
                view.nodes().forEach(this::observe);
            }
        }
    }

    private void follow(EventFeed feed) {
        var events = feed.after(position, EventFeed.KEPT_MAX);
        while (events == null) {
            position = feed.floor();
            events = feed.after(position, EventFeed.KEPT_MAX);
        }
        for (var event : events) {
            position = event.id();
            if (event.event() instanceof NodeRegistryEvent.Reported(var report)) {
                published(report);
            } else if (event.event() instanceof NodeRegistryEvent.Removed removed) {
                failed.remove(removed.node());
            }
        }
    }

    private void published(Report report) {
        switch (report.observation()) {
            case LEADER_CHANGED -> leaders.put(report.group(), report);
            case NODE_FAILED -> failed.add(report.node());
            case NODE_RECOVERED -> failed.remove(report.node());
        }
    }

    private void observe(RaftGroupView group, boolean publishes) {
        var leader = group.leader();
        if (leader == null) {
            return;
        }
        var seen = new Report(Observation.LEADER_CHANGED, leader.node(), group.group(), group.term());
        var known = leaders.computeIfAbsent(group.group(), _ -> seen);
        if (publishes && seen.term() >= known.term() && !seen.node().equals(known.node())) {
            publish(seen);
        }
    }

    private void observe(NodeStatus status) {
        var node = status.member().node();
        if (status.state() != PeerState.FAILED || status.standing() == MembershipState.REMOVED) {
            failedTicks.remove(node);
        } else if (!failed.contains(node) && failedTicks.merge(node, 1, Integer::sum) >= FAILED_TICKS) {
            publish(new Report(Observation.NODE_FAILED, node, "", 0));
        }
        if (status.state() == PeerState.ALIVE && failed.contains(node)) {
            publish(new Report(Observation.NODE_RECOVERED, node, "", 0));
        }
    }

    private void publish(Report report) {
        try {
            var unused = coordination.submit(Request.unkeyed(report));
            published(report);
        } catch (FeatureMissingException _) {
            // Older data is being opened, and a member is missing. The next round tries again.
        }
    }
}
