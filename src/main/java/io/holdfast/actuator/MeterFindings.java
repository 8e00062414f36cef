package io.holdfast.actuator;

import static io.holdfast.diagnosis.Phrases.counted;

import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.diagnosis.DiagnosisProperties;
import io.holdfast.diagnosis.Finding;
import io.holdfast.diagnosis.FindingCode;
import io.holdfast.diagnosis.FindingSource;
import io.holdfast.diagnosis.FindingSubject;
import io.holdfast.diagnosis.LatestProblems;
import io.holdfast.diagnosis.Phrases;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.DoubleStream;
import org.springframework.stereotype.Component;

/** The findings that follow from this node's metrics. Their thresholds are those of the Prometheus rules. */
@Component
final class MeterFindings implements FindingSource {

    private static final double HEAP_RATIO_MAX = 0.85;
    private static final double GC_RATIO_MAX = 0.2;
    private static final double FILES_RATIO_MAX = 0.8;
    private static final int LOCK_WAITERS_MAX = 1_000;
    private static final int LEADER_CHANGES_MAX = 6;
    private static final int DEADLOCKS_MAX = 5;
    private static final Duration CERTIFICATE_NOTICE = Duration.ofDays(14);

    private static final Pattern YOUNG_POOL = Pattern.compile("Eden|Survivor|Young");

    /** A client whose requests time out fails only this often. */
    private static final Duration FAILURE_WINDOW = Duration.ofSeconds(10);

    /** These responses recur while everything works as the client has requested or configured. */
    static final Set<String> EXPECTED_PROBLEMS = Set.of("not-cached", "too-many-in-flight");

    private final MeterRegistry meters;
    private final CoordinationGroup coordinationGroup;
    private final LatestProblems latest;
    private final String node;
    private final Duration eventWindow;
    private final CounterHistory leaderChanges;
    private final CounterHistory deadlocks;
    private final CounterHistory truncatedSearches;
    private final CounterHistory logEvents;
    private final CounterHistory problems;

    MeterFindings(
            MeterRegistry meters,
            CoordinationGroup coordinationGroup,
            DiagnosisProperties thresholds,
            LatestProblems latest) {
        this.latest = latest;
        this.meters = meters;
        this.coordinationGroup = coordinationGroup;
        node = coordinationGroup.node();
        eventWindow = thresholds.eventWindow();
        leaderChanges = new CounterHistory(meters, "holdfast.raft.leader.changes", "group", eventWindow);
        deadlocks = new CounterHistory(meters, "holdfast.lock.deadlocks", "", eventWindow);
        truncatedSearches = new CounterHistory(meters, "holdfast.lock.deadlock.search.truncated", "", eventWindow);
        logEvents = new CounterHistory(meters, "logback.events", "level", eventWindow);
        problems = new CounterHistory(meters, "holdfast.problems", "code", FAILURE_WINDOW);
    }

    @Override
    public List<Finding> findings() {
        long now = System.nanoTime();
        var findings = new ArrayList<Finding>();
        checkProcess(findings);
        checkExpiry(findings);
        // While the log is replayed, the figures of locks are those of the past.
        if (coordinationGroup.view().coordination().ready()) {
            checkLocks(findings, total(deadlocks.increases(now)), total(truncatedSearches.increases(now)));
        }
        checkEvents(
                findings, leaderChanges.increases(now), logEvents.increases(now).getOrDefault("error", 0L));
        checkProblems(findings, problems.increases(now));
        return findings;
    }

    private void checkProcess(List<Finding> findings) {
        double heap = oldGenerationAfterCollection();
        double collecting = highest("jvm.gc.overhead");
        if (heap > HEAP_RATIO_MAX || collecting > GC_RATIO_MAX) {
            findings.add(new Finding(
                    FindingCode.HEAP_LOW,
                    FindingSubject.node(node),
                    "%s uses %d %% of its heap after garbage collection, which takes %d %% of its time."
                            .formatted(node, percent(heap), percent(collecting)),
                    "Raise the memory limit of its container or -Xmx, and restart it."));
        }
        double files = highest("process.files.open") / Math.max(1, highest("process.files.max"));
        if (files > FILES_RATIO_MAX) {
            findings.add(new Finding(
                    FindingCode.FILES_LOW,
                    FindingSubject.node(node),
                    "%s uses %d %% of its file descriptors.".formatted(node, percent(files)),
                    "Stop clients that leak connections, or raise ulimit -n and restart the node."));
        }
    }

    /** The used part of the old generation after its last collection. Young pools are often full, and do not count. */
    private double oldGenerationAfterCollection() {
        return meters.find("jvm.memory.used_after_last_gc").tag("area", "heap").gauges().stream()
                .filter(used -> !YOUNG_POOL
                        .matcher(String.valueOf(used.getId().getTag("id")))
                        .find())
                .flatMapToDouble(
                        used -> meters.find("jvm.memory.max").tags(used.getId().getTags()).gauges().stream()
                                .mapToDouble(max -> used.value() / max.value()))
                .max()
                .orElse(0);
    }

    private void checkExpiry(List<Finding> findings) {
        double seconds = values("ssl.chain.expiry").min().orElse(Double.POSITIVE_INFINITY);
        if (seconds < CERTIFICATE_NOTICE.toSeconds()) {
            findings.add(new Finding(
                            FindingCode.CERTIFICATE_EXPIRING,
                            FindingSubject.node(node),
                            "A certificate of %s, or of a CA that it trusts, %s."
                                    .formatted(
                                            node,
                                            seconds <= 0
                                                    ? "has expired"
                                                    : "expires in " + Phrases.duration((long) seconds * 1_000)),
                            "Issue a new one and replace the node's files. Without reload-on-update, restart the node.")
                    .withWeight((long) -seconds));
        }
        long keys = (long) highest("holdfast.keys.expiring");
        if (keys > 0) {
            findings.add(new Finding(
                            FindingCode.KEY_EXPIRING,
                            FindingSubject.of("keys", ""),
                            "API keys that expire soon and have no successor: " + keys + '.',
                            "List the keys, and create for each a successor with the same principal and access.")
                    .withCommand("keys", "list"));
        }
    }

    private void checkLocks(List<Finding> findings, long broken, long truncated) {
        long waiters = (long) highest("holdfast.lock.waiters");
        if (waiters > LOCK_WAITERS_MAX) {
            findings.add(new Finding(
                            FindingCode.LOCK_WAITERS,
                            FindingSubject.CLUSTER,
                            waiters + " requests are waiting for locks.",
                            "List the locks. If a holder is dead or hangs, end its session or force-release the lock.")
                    .withCommand("locks"));
        }
        if (broken > DEADLOCKS_MAX) {
            findings.add(new Finding(
                            FindingCode.DEADLOCKS,
                            FindingSubject.CLUSTER,
                            broken + " deadlocks were broken" + inWindow(),
                            "Look at their cycles, and acquire locks in a consistent order or with acquire-all.")
                    .withCommand("deadlocks"));
        }
        if (truncated > 0) {
            findings.add(new Finding(
                    FindingCode.DEADLOCK_SEARCH_TRUNCATED,
                    FindingSubject.CLUSTER,
                    "A search for deadlocks reached its limit" + inWindow()
                            + " A deadlock may persist until a wait times out.",
                    "Reduce the number of owners that a request waits for, directly or through other waiters."));
        }
    }

    private void checkEvents(List<Finding> findings, Map<String, Long> changesByGroup, long errors) {
        changesByGroup.forEach((group, changes) -> {
            if (changes > LEADER_CHANGES_MAX) {
                findings.add(new Finding(
                                FindingCode.LEADER_CHANGES,
                                FindingSubject.raftGroup(group),
                                "The leader of %s has changed %d times%s".formatted(group, changes, inWindow()),
                                "Unless nodes were restarted, check their CPU, disks and garbage collection. On a slow"
                                        + " network, raise the election timeout.")
                        .withWeight(changes));
            }
        });
        if (errors > 0) {
            findings.add(new Finding(
                            FindingCode.ERRORS_LOGGED,
                            FindingSubject.node(node),
                            node + " has logged " + counted(errors, "error") + inWindow(),
                            "Read the ERROR lines in its log.")
                    .withWeight(errors));
        }
    }

    /** The finding of last resort: it is hidden by any finding that explains the problem. */
    private void checkProblems(List<Finding> findings, Map<String, Long> responsesByCode) {
        responsesByCode.forEach((code, responses) -> {
            if (!EXPECTED_PROBLEMS.contains(code)) {
                latest.of(code)
                        .ifPresent(response ->
                                findings.add(requestsFailing(code, response).withWeight(responses)));
            }
        });
    }

    private Finding requestsFailing(String code, LatestProblems.Response response) {
        return new Finding(
                        FindingCode.REQUESTS_FAILING,
                        FindingSubject.of("problem", code)
                                .withAspect(response.status() >= 500 ? Finding.SERVER_ERROR : ""),
                        "%s keeps answering requests with the problem %s.".formatted(node, code),
                        "Follow the detail of these responses, which names the cause and the remedy.")
                .withOperatorDetail("Latest detail: " + response.detail() + '.');
    }

    private String inWindow() {
        return " in the last " + Phrases.duration(eventWindow.toMillis()) + '.';
    }

    private DoubleStream values(String gauge) {
        return meters.find(gauge).gauges().stream().mapToDouble(Gauge::value).filter(value -> !Double.isNaN(value));
    }

    private double highest(String gauge) {
        return values(gauge).max().orElse(0);
    }

    private static long total(Map<String, Long> increases) {
        return increases.values().stream().mapToLong(Long::longValue).sum();
    }

    private static int percent(double ratio) {
        return (int) (100 * ratio);
    }
}
