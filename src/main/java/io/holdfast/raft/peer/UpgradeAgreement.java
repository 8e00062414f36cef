package io.holdfast.raft.peer;

import io.holdfast.cluster.ClusterNode;
import io.holdfast.cluster.FeatureLevel;
import io.holdfast.core.FeatureBound;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out whether every node of the cluster can read what this version writes, by asking each one until it says so. A
 * node of the first version does not answer this request.
 *
 * <p>The result is recorded on disk, and checked again after each start, because nodes may have been downgraded to the
 * first version meanwhile. After a restart, the record counts as the answer of nodes that are down, until a node that can
 * be reached contradicts it. A node that joins need not ask all others if one of them has already found out.
 */
public final class UpgradeAgreement implements FeatureLevel {

    /**
     * The agreed level that a node reports while it only has its record from before the start, or does not know all nodes
     * yet: a disk that was replaced says nothing about the others.
     */
    static final int UNDECIDED = 0;

    private static final String FILE = "feature-level";
    private static final long PATIENCE_MILLIS = 1_000;

    /** A node that has not answered this many requests in a row counts as away. */
    private static final int UNANSWERED_MAX = 3;

    private static final Logger LOG = LoggerFactory.getLogger(UpgradeAgreement.class);

    private final PeerDirectory peerDirectory;
    private final PeerClients peerClients;
    private final Path file;
    private final Set<String> able = ConcurrentHashMap.newKeySet();
    private final Set<String> asked = ConcurrentHashMap.newKeySet();
    private final Map<String, Integer> unanswered = new ConcurrentHashMap<>();
    private volatile boolean current;

    /** All nodes agreed before this node started, and none has contradicted since. */
    private volatile boolean noted;

    /** Whether this node knows all nodes of its cluster. */
    private volatile boolean complete;

    /** Another node has already found out that all agree. */
    private volatile boolean confirmedByOther;

    /** A reachable node that contradicts this node's record; empty if there is none. */
    private volatile String contradictingNode = "";

    public UpgradeAgreement(PeerDirectory peerDirectory, PeerClients peerClients, Path dataDir) {
        this.peerDirectory = peerDirectory;
        this.peerClients = peerClients;
        this.file = dataDir.resolve(FILE);
        this.noted = isNoted();
    }

    private boolean isNoted() {
        try {
            return Files.exists(file) && Integer.parseInt(Files.readString(file).strip()) >= FeatureBound.CURRENT;
        } catch (IOException | NumberFormatException e) {
            LOG.warn("{} cannot be read, so every node has to answer: {}", file, e.getMessage());
            return false;
        }
    }

    @Override
    public boolean isCurrent() {
        return current;
    }

    /** Whether this node is still checking if its record holds, which takes a moment after it has a leader. */
    public boolean isUndecided() {
        return noted && !current;
    }

    /**
     * The level of records that every node can read, as far as this one knows; {@link #UNDECIDED} while it is finding
     * out.
     */
    public int level() {
        if (current) {
            return FeatureBound.CURRENT;
        }
        return noted || !complete ? UNDECIDED : FeatureBound.FIRST;
    }

    /**
     * Asks all other nodes, including those known to be able, because one may have found out about the rest; called
     * several times a second.
     *
     * @param isComplete whether this node knows all nodes of its cluster
     */
    public void tick(boolean isComplete) {
        if (current) {
            return;
        }
        complete = isComplete;
        if (!isComplete) {
            unanswered.clear();
        }
        if (isUndecided() && !confirmedByOther && !contradictingNode.isEmpty()) {
            forget(contradictingNode);
        }
        var others = peerDirectory.others();
        if (confirmedByOther || (isComplete && others.stream().allMatch(this::agrees))) {
            agree();
            return;
        }
        others.forEach(this::ask);
    }

    private boolean agrees(ClusterNode other) {
        return able.contains(other.node()) || (noted && unanswered.getOrDefault(other.node(), 0) >= UNANSWERED_MAX);
    }

    private void ask(ClusterNode other) {
        if (asked.add(other.node())) {
            var unused = peerClients
                    .ask(other.address(), new PeerRequest.Features(), PATIENCE_MILLIS)
                    .whenComplete((answer, failure) -> {
                        note(other.node(), answer, failure);
                        asked.remove(other.node());
                    });
        }
    }

    private void note(String node, @Nullable PeerResponse answer, @Nullable Throwable failure) {
        boolean isOlder = failure instanceof PeerClients.NoAnswerException;
        // The address may belong to another node by now.
        if (!isOlder
                && !(answer instanceof PeerResponse.Features said && said.node().equals(node))) {
            unanswered.merge(node, 1, Integer::sum);
            return;
        }
        unanswered.remove(node);
        if (reads(answer)) {
            able.add(node);
        } else {
            able.remove(node);
        }
        int agreed = answer instanceof PeerResponse.Features features ? features.agreed() : FeatureBound.FIRST;
        if (agreed >= FeatureBound.CURRENT) {
            confirmedByOther = true;
        } else if (agreed == FeatureBound.FIRST) {
            contradictingNode = node;
        }
    }

    private static boolean reads(@Nullable PeerResponse answer) {
        return answer instanceof PeerResponse.Features features && features.level() >= FeatureBound.CURRENT;
    }

    /** Discards the record, because a reachable node contradicts it. */
    private void forget(String node) {
        noted = false;
        LOG.info(
                "node {} does not know that every node reads feature level {}: all are asked",
                node,
                FeatureBound.CURRENT);
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            LOG.warn("{} cannot be deleted, and is doubted again after a restart", file, e);
        }
    }

    private void agree() {
        current = true;
        LOG.info("every node knows feature level {}", FeatureBound.CURRENT);
        if (noted) {
            return;
        }
        try {
            Files.writeString(file, Integer.toString(FeatureBound.CURRENT));
        } catch (IOException e) {
            LOG.warn("{} cannot be written, so every node has to answer after a restart", file, e);
        }
    }

    /**
     * Whether the node at this address may join. If other nodes may write what the first version cannot read, it has to
     * answer that it can read it. Blocks until it answers.
     */
    public boolean mayJoin(String address) {
        if (!current && !noted) {
            return true;
        }
        return peerClients
                .ask(address, new PeerRequest.Features(), PATIENCE_MILLIS)
                .handle((answer, _) -> reads(answer))
                .join();
    }
}
