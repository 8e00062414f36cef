package io.holdfast.raft.peer;

import io.holdfast.cluster.ClusterNode;
import io.holdfast.cluster.FeatureLevel;
import io.holdfast.core.FeatureBound;
import io.holdfast.disk.AtomicFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the highest feature level that every node of the cluster supports, by polling the nodes until all support this
 * version's level.
 *
 * <p>The result is recorded on disk. The level of the latest release is final, because no rollback goes further. A
 * higher one is checked again after each start, because nodes may have been downgraded meanwhile; it is assumed for
 * nodes that are down, unless a reachable node reports a lower one. A node that joins need not ask all others if one of
 * them already knows the result. An edge node that is down is not awaited, because it reads no log.
 *
 * <p>With older data, no level can be assumed for a member that is down, although running peers below the latest
 * release are refused. If it returned with its old version, it could decode many newer entries, would apply them by its
 * own rules, and would diverge while ready.
 */
public final class UpgradeAgreement implements FeatureLevel {

    /**
     * Reported as the agreed level until the node has confirmed its stored level and polled all nodes. A node with a
     * replaced disk has no information about the others.
     */
    static final int UNDECIDED = 0;

    private static final String FILE = "feature-level";
    private static final long TIMEOUT_MILLIS = 1_000;

    /** A node that has not answered this many requests in a row counts as down. */
    private static final int UNANSWERED_MAX = 3;

    private static final Logger LOG = LoggerFactory.getLogger(UpgradeAgreement.class);

    private final PeerDirectory peerDirectory;
    private final PeerClients peerClients;
    private final Path file;
    private final Predicate<String> isEdge;

    /** The last answer of each node. */
    private final Map<String, PeerResponse.Features> answers = new ConcurrentHashMap<>();

    private final Set<String> asked = ConcurrentHashMap.newKeySet();
    private final Map<String, Integer> unanswered = new ConcurrentHashMap<>();

    /** The level that has been confirmed since this node started. */
    private final AtomicInteger confirmed;

    /** The feature level stored on disk. */
    private volatile int recorded;

    /** Whether this node knows all nodes of its cluster. */
    private volatile boolean complete;

    /** Whether all nodes have answered or are down, or another node's result was adopted instead. */
    private volatile boolean hasPolled;

    /** @param confirmed receives the agreed level, which the codec of the {@code peerClients} also reads */
    public UpgradeAgreement(
            PeerDirectory peerDirectory,
            PeerClients peerClients,
            Path dataDir,
            Predicate<String> isEdge,
            AtomicInteger confirmed) {
        this.confirmed = confirmed;
        this.isEdge = isEdge;
        this.peerDirectory = peerDirectory;
        this.peerClients = peerClients;
        this.file = dataDir.resolve(FILE);
        this.recorded = readRecord();
        if (recorded >= FeatureBound.RELEASED) {
            confirmed.set(FeatureBound.RELEASED);
        }
    }

    /** Called for a cluster that is being founded or restored, none of whose members can have run an older version. */
    public void onFounded() {
        confirmed.accumulateAndGet(FeatureBound.RELEASED, Math::max);
        record(Math.max(recorded, FeatureBound.RELEASED));
    }

    private int readRecord() {
        try {
            return Files.exists(file)
                    ? Math.clamp(
                            Integer.parseInt(Files.readString(file).strip()), FeatureBound.FIRST, FeatureBound.CURRENT)
                    : FeatureBound.FIRST;
        } catch (IOException | NumberFormatException e) {
            LOG.warn("{} cannot be read, so every node must confirm its feature level: {}", file, e.getMessage());
            return FeatureBound.FIRST;
        }
    }

    @Override
    public int agreed() {
        return confirmed.get();
    }

    /** Whether this node is still verifying the level recorded on disk, which takes a moment after it has a leader. */
    public boolean isUndecided() {
        return recorded > agreed();
    }

    @Override
    public boolean isPending() {
        return agreed() < FeatureBound.CURRENT && (isUndecided() || !hasPolled);
    }

    /** The agreed level as this node reports it to others; {@link #UNDECIDED} until it is confirmed. */
    public int reported() {
        return isPending() || (agreed() < FeatureBound.CURRENT && !complete) ? UNDECIDED : agreed();
    }

    @Override
    public List<String> unconfirmedNodes() {
        return peerDirectory.others().stream()
                .filter(other -> levelOf(other, answers.get(other.node())) < FeatureBound.RELEASED)
                .map(ClusterNode::node)
                .toList();
    }

    /**
     * Evaluates the answers so far, and asks all other nodes again; called several times a second.
     *
     * @param isComplete whether this node knows all nodes of its cluster
     */
    public void tick(boolean isComplete) {
        if (agreed() == FeatureBound.CURRENT) {
            return;
        }
        complete = isComplete;
        if (!isComplete) {
            unanswered.clear();
        }
        var others = peerDirectory.others();
        var heard = Map.copyOf(answers);
        heard.values().forEach(answer -> raiseTo(answer.agreed()));
        heard.values().forEach(this::checkRecord);
        if (isComplete) {
            raiseTo(others.stream()
                    .mapToInt(other -> levelOf(other, heard.get(other.node())))
                    .min()
                    .orElse(FeatureBound.CURRENT));
        }
        if (heard.values().stream().anyMatch(answer -> answer.agreed() >= FeatureBound.RELEASED)
                || (isComplete
                        && others.stream().allMatch(other -> heard.containsKey(other.node()) || isDown(other)))) {
            hasPolled = true;
        }
        if (agreed() < FeatureBound.CURRENT) {
            others.forEach(this::ask);
        }
    }

    private int levelOf(ClusterNode other, PeerResponse.@Nullable Features answer) {
        boolean isDown = isDown(other);
        if (isDown && isEdge.test(other.node())) {
            return FeatureBound.CURRENT;
        }
        if (answer != null) {
            return answer.level();
        }
        return isDown ? recorded : FeatureBound.FIRST;
    }

    private boolean isDown(ClusterNode other) {
        return unanswered.getOrDefault(other.node(), 0) >= UNANSWERED_MAX;
    }

    private void raiseTo(int level) {
        int readable = Math.min(level, FeatureBound.CURRENT);
        if (readable > agreed()) {
            confirmed.set(readable);
            if (readable > recorded) {
                record(readable);
            }
            LOG.info("every node supports feature level {}", readable);
        }
    }

    /** Lowers the recorded level if a node supports only a lower one, or reports that another node does. */
    private void checkRecord(PeerResponse.Features answer) {
        int level = Math.max(agreed(), answer.agreed() == UNDECIDED ? answer.level() : answer.agreed());
        if (level < recorded) {
            LOG.info(
                    "node {} does not confirm that all nodes support feature level {}: querying all nodes again",
                    answer.node(),
                    recorded);
            record(level);
        }
    }

    private synchronized void record(int level) {
        recorded = level;
        try {
            if (level == FeatureBound.FIRST) {
                Files.deleteIfExists(file);
            } else {
                AtomicFile.write(file, out -> out.write(Integer.toString(level).getBytes(StandardCharsets.US_ASCII)));
            }
        } catch (IOException e) {
            LOG.warn("{} cannot be updated to feature level {}", file, level, e);
        }
    }

    private void ask(ClusterNode other) {
        if (asked.add(other.node())) {
            var unused = peerClients
                    .ask(other.address(), new PeerRequest.Features(), TIMEOUT_MILLIS)
                    .whenComplete((answer, failure) -> {
                        note(other.node(), answer, failure);
                        asked.remove(other.node());
                    });
        }
    }

    private void note(String node, @Nullable PeerResponse answer, @Nullable Throwable failure) {
        if (failure instanceof PeerClients.NoAnswerException) {
            answers.put(node, new PeerResponse.Features(node, FeatureBound.FIRST, FeatureBound.FIRST));
        } else if (answer instanceof PeerResponse.Features said && said.node().equals(node)) {
            answers.put(node, said);
            unanswered.remove(node);
        } else {
            // This includes the case that the address now belongs to another node.
            unanswered.merge(node, 1, Integer::sum);
        }
    }

    /**
     * Whether the node at this address supports the feature level that other nodes may use. Blocks until it responds.
     */
    public boolean mayJoin(String address) {
        int required = Math.max(recorded, FeatureBound.RELEASED);
        return peerClients
                .ask(address, new PeerRequest.Features(), TIMEOUT_MILLIS)
                .handle((answer, _) -> answer instanceof PeerResponse.Features said && said.level() >= required)
                .join();
    }
}
