package io.holdfast.raft.membership;

import io.holdfast.raft.plan.LinkMatrix;
import io.holdfast.raft.plan.LinkMatrix.Link;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs changes of the blocked links. A restarted container has a new address, which the others learn only when their DNS
 * caches expire, so a link to a node that has just appeared is no cause for a warning yet. Not thread-safe.
 */
final class BlockedLinkLog {

    private static final Logger LOG = LoggerFactory.getLogger("io.holdfast.story");

    private final Map<String, Long> runningSinceMillis = new HashMap<>();
    private Set<Link> logged = Set.of();
    private boolean hasWarned;

    void update(LinkMatrix matrix, long nowMillis) {
        runningSinceMillis.keySet().retainAll(matrix.nodes());
        matrix.nodes().forEach(node -> runningSinceMillis.putIfAbsent(node, nowMillis));
        var blocked = matrix.blocked();
        boolean warns = blocked.stream()
                .map(link -> runningSinceMillis.getOrDefault(link.to(), nowMillis))
                .anyMatch(since -> nowMillis - since >= FailureDetector.START_MILLIS);
        if (blocked.equals(logged) && warns == hasWarned) {
            return;
        }
        logged = blocked;
        hasWarned = warns;
        var links = blocked.stream().map(Link::toString).sorted().toList();
        if (blocked.isEmpty()) {
            LOG.info("links=OPEN was=BLOCKED");
        } else if (warns) {
            LOG.warn("links=BLOCKED between running nodes: {}; allow these connections to the peer port", links);
        } else {
            LOG.info(
                    "links=BLOCKED to new or restarted nodes: {}; DNS caches may still have their old addresses",
                    links);
        }
    }
}
