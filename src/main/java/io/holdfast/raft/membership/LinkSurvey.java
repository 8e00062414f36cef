package io.holdfast.raft.membership;

import io.holdfast.cluster.ClusterNode;
import io.holdfast.cluster.PeerState;
import io.holdfast.raft.group.LocalGroup;
import io.holdfast.raft.peer.LeaderLinks;
import io.holdfast.raft.peer.LinkReport;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.raft.peer.ServiceReport;
import io.holdfast.raft.plan.LinkMatrix;
import io.holdfast.raft.plan.LinkMatrix.Link;
import io.holdfast.raft.plan.Reachability;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Collects the {@link LinkReport}s of all running nodes, and keeps this node's {@link Reachability} up to date. The same
 * reports carry the {@link ServiceReport}s, from which the nodes find the impaired ones.
 */
public final class LinkSurvey implements LeaderLinks {

    /**
     * The age at which a report expires. Short enough that a stopped node's report expires before the links to it are
     * confirmed as blocked.
     */
    private static final long REPORT_MILLIS_MAX = 3_000;

    /** @param madeMillis when the report was made, on this node's monotonic clock */
    private record Received(LinkReport report, long madeMillis) {}

    private final PeerDirectory peerDirectory;
    private final FailureDetector failureDetector;
    private final Supplier<List<LocalGroup>> groups;
    private final BooleanSupplier declinesLeadership;
    private final Map<String, Received> received = new ConcurrentHashMap<>();
    private final BlockedLinkLog log = new BlockedLinkLog();

    private volatile Reachability reachability = Reachability.UNRESTRICTED;
    private volatile Map<String, String> obstacles = Map.of();
    private volatile Set<String> impaired = Set.of();
    private volatile @Nullable String isolation;
    private volatile @Nullable ServiceReport service;

    LinkSurvey(
            PeerDirectory peerDirectory,
            FailureDetector failureDetector,
            Supplier<List<LocalGroup>> groups,
            BooleanSupplier declinesLeadership) {
        this.peerDirectory = peerDirectory;
        this.failureDetector = failureDetector;
        this.groups = groups;
        this.declinesLeadership = declinesLeadership;
    }

    /** Records the reports of a greeting. A relayed report keeps its age, so it cannot circulate for ever. */
    void heard(List<LinkReport> reports, long nowMillis) {
        for (var report : reports) {
            if (report.ageMillis() <= REPORT_MILLIS_MAX
                    && peerDirectory.node(report.node()) != null
                    && !report.node().equals(self())) {
                received.merge(
                        report.node(),
                        new Received(report, nowMillis - report.ageMillis()),
                        (known, heard) -> known.madeMillis() > heard.madeMillis() ? known : heard);
            }
        }
    }

    /** The reports for a greeting: this node's own, and those of the nodes that some other node does not reach. */
    List<LinkReport> outgoing(long nowMillis) {
        var reports = reports(nowMillis);
        var unreached =
                reports.stream().flatMap(report -> report.unreached().stream()).collect(Collectors.toSet());
        return reports.stream()
                .filter(report -> report.node().equals(self()) || unreached.contains(report.node()))
                .toList();
    }

    /** Sets the measurements that this node's reports carry. */
    public void publish(@Nullable ServiceReport own) {
        service = own;
    }

    /** Whether this node reports that it cannot start threads, or has lost one. */
    boolean lacksThreads() {
        var own = service;
        return own != null && own.threads() != ServiceReport.Threads.AVAILABLE;
    }

    /** See {@link Reachability#impaired}. */
    public void markImpaired(Set<String> nodes) {
        impaired = nodes;
    }

    /** The latest measurements of the other running nodes, in a new map. */
    public Map<String, ServiceReport> serviceReports() {
        var reports = new HashMap<String, ServiceReport>();
        received.forEach((node, one) -> {
            var measured = one.report().service();
            if (measured != null) {
                reports.put(node, measured);
            }
        });
        return reports;
    }

    /** The latest report of each running node, beginning with this one. */
    public List<LinkReport> reports(long nowMillis) {
        var unreached = peerDirectory.others().stream()
                .map(ClusterNode::node)
                .filter(node -> Set.of(PeerState.SUSPECT, PeerState.FAILED).contains(failureDetector.state(node)))
                .toList();
        var reports = new ArrayList<LinkReport>();
        reports.add(new LinkReport(
                self(), 0, unreached, LeaderHints.own(groups.get()), declinesLeadership.getAsBoolean(), service));
        for (var one : received.values()) {
            reports.add(one.report().withAge(Math.max(0, nowMillis - one.madeMillis())));
        }
        return reports;
    }

    /** Evaluates the reports; called about every second by one thread, with a monotonic time. */
    void tick(long nowMillis) {
        var reports = reports(nowMillis);
        // Reports expire after a round, so that newer ones can arrive first if this process has been paused.
        received.values().removeIf(one -> nowMillis - one.madeMillis() > REPORT_MILLIS_MAX);
        reachability = reachability.next(reports).withImpaired(impaired);
        var matrix = reachability.current();
        log.update(matrix, nowMillis);
        var leaders =
                matrix.workingLeaders(reports.stream().collect(Collectors.toMap(LinkReport::node, LinkReport::led)));
        var lost = new TreeMap<String, String>();
        for (var group : matrix.lostGroups(self(), leaders)) {
            lost.put(group, describe(matrix, group, Objects.requireNonNull(leaders.get(group))));
        }
        obstacles = lost;
        isolation = matrix.isIsolated(self(), leaders) ? lost.firstEntry().getValue() : null;
    }

    private String describe(LinkMatrix matrix, String group, String leader) {
        var link = matrix.reaches(self(), leader) ? new Link(leader, self()) : new Link(self(), leader);
        return "%s leads %s, but %s cannot connect to %s; use another node"
                .formatted(leader, group, link.from(), link.to());
    }

    Reachability reachability() {
        return reachability;
    }

    /** The running nodes that the given one cannot connect to. */
    List<String> blockedFrom(String node) {
        return reachability.current().blocked().stream()
                .filter(link -> link.from().equals(node))
                .map(Link::to)
                .sorted()
                .toList();
    }

    @Override
    public @Nullable String obstacle(String group) {
        return obstacles.get(group);
    }

    /** Why blocked links make this node unready; null if they do not. */
    public @Nullable String isolation() {
        return isolation;
    }

    private String self() {
        return peerDirectory.self().node();
    }
}
