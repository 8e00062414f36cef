package io.holdfast.raft.health;

import io.holdfast.raft.peer.LinkReport;
import io.holdfast.raft.peer.ServiceReport.Threads;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Set;

/**
 * Decides when a node that lacks threads exits. It cannot hand over its leadership, because Ratis needs new threads for
 * each change of role. Nothing may restart the node, so it exits only if a healthy majority of each of its groups remains.
 */
final class RestartPolicy {

    /** Twice the age of a fresh report, so that of two nodes that exit, one has seen the report of the other. */
    private static final long DELAY_MILLIS = 2 * ServiceMeasurement.FRESH_MILLIS;

    private long dispensableMillis;

    /**
     * Returns whether to exit now. Called by one thread, in each check that finds this node without its threads.
     *
     * @param groups the members of each group of this node; without a group, it needs no new threads
     * @param impaired the nodes that have a verdict
     */
    boolean tick(Collection<List<String>> groups, List<LinkReport> reports, Set<String> impaired, long stepMillis) {
        var staying = reports.stream().filter(report -> stays(report, impaired)).toList();
        boolean isDispensable = !groups.isEmpty() && groups.stream().allMatch(members -> hasMajority(members, staying));
        dispensableMillis = isDispensable ? dispensableMillis + stepMillis : 0;
        return dispensableMillis > DELAY_MILLIS;
    }

    /** Called in each other check. */
    void reset() {
        dispensableMillis = 0;
    }

    private static boolean stays(LinkReport report, Set<String> impaired) {
        var service = report.service();
        return service != null
                && service.threads() == Threads.AVAILABLE
                && report.ageMillis() <= ServiceMeasurement.FRESH_MILLIS
                && !impaired.contains(report.node());
    }

    private static boolean hasMajority(List<String> members, List<LinkReport> staying) {
        var voters = staying.stream()
                .filter(report -> members.contains(report.node()))
                .toList();
        var names = voters.stream().map(LinkReport::node).toList();
        long connected = voters.stream()
                .filter(voter -> Collections.disjoint(voter.unreached(), names))
                .count();
        return 2 * connected > members.size();
    }
}
