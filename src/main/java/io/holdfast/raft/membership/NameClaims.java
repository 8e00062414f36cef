package io.holdfast.raft.membership;

import io.holdfast.diagnosis.FindingCode;
import io.holdfast.diagnosis.FindingSubject;
import io.holdfast.raft.peer.GreetingMessage;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.raft.peer.PeerResponse.NameTaken;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a node's name with one running process. When another process greets under the name, this node asks the previous
 * holder. If that still answers, the claim is rejected; otherwise the node has restarted or moved, and the name passes to
 * the new process. See docs/internals/membership.md.
 */
final class NameClaims {

    private final PeerDirectory peerDirectory;
    private final ClusterConflicts conflicts;
    private final BooleanSupplier leadsCoordination;

    /** The last accepted greeting of each node. */
    private final Map<String, GreetingMessage> holders = new ConcurrentHashMap<>();

    NameClaims(PeerDirectory peerDirectory, ClusterConflicts conflicts, BooleanSupplier leadsCoordination) {
        this.peerDirectory = peerDirectory;
        this.conflicts = conflicts;
        this.leadsCoordination = leadsCoordination;
    }

    /**
     * Judges the claim in a greeting from this cluster, and records the claimant's address if it stands.
     *
     * @param probe asks which process of this cluster answers at an address; its result is null if none does
     * @return the rejection; null if there is none
     */
    CompletableFuture<@Nullable NameTaken> judge(
            GreetingMessage claimant, Function<String, CompletableFuture<@Nullable GreetingMessage>> probe) {
        var address = previousAddress(claimant);
        if (address == null) {
            return CompletableFuture.completedFuture(decide(claimant, null));
        }
        // Only a response to a later request proves that both run: an earlier greeting may just have been delayed.
        return probe.apply(address).<@Nullable NameTaken>thenApply(rival -> decide(claimant, rival));
    }

    /** Where another process with the claimant's name may be running; null if the claim changes nothing. */
    private @Nullable String previousAddress(GreetingMessage claimant) {
        var holder = holders.get(claimant.node());
        if (holder != null) {
            return isSameProcess(holder, claimant) ? null : holder.address();
        }
        var listed = peerDirectory.node(claimant.node());
        return listed == null || listed.address().equals(claimant.address()) ? null : listed.address();
    }

    /** Judges a greeting under this node's own name, which may be its own, received at an earlier address. */
    @Nullable
    NameTaken judgeOwn(GreetingMessage claimant, GreetingMessage own) {
        return isSameProcess(own, claimant) ? null : reject(claimant, own);
    }

    private synchronized @Nullable NameTaken decide(GreetingMessage claimant, @Nullable GreetingMessage rival) {
        // An overlapping probe may have passed the name to the claimant, so a rejection could stop both processes.
        if (rival != null && !isHolder(claimant) && prevails(rival, claimant)) {
            return reject(claimant, rival);
        }
        holders.keySet().removeIf(node -> peerDirectory.node(node) == null);
        holders.put(claimant.node(), claimant);
        peerDirectory.announce(claimant.peer(), claimant.address());
        return null;
    }

    private NameTaken reject(GreetingMessage claimant, GreetingMessage holder) {
        conflicts.notice(
                FindingCode.NODE_DUPLICATED,
                FindingSubject.node(claimant.node()),
                "a second process at %s claims the name %s, which is running at %s; stop it, and keep it from restarting"
                        .formatted(claimant.address(), claimant.node(), holder.address()));
        return new NameTaken(holder.address(), leadsCoordination.getAsBoolean());
    }

    /** A node that was only slow when another disk claimed its name keeps the name, unless it has been replaced since. */
    private boolean prevails(GreetingMessage rival, GreetingMessage claimant) {
        return rival.node().equals(claimant.node())
                && !isSameProcess(rival, claimant)
                && (isRegistered(rival) || !isRegistered(claimant));
    }

    private boolean isRegistered(GreetingMessage process) {
        var listed = peerDirectory.node(process.node());
        return listed != null && listed.peer().equals(process.peer());
    }

    /** Whether the process already has the name that it claims. */
    boolean isHolder(GreetingMessage claimant) {
        var holder = holders.get(claimant.node());
        return holder != null && isSameProcess(holder, claimant);
    }

    private static boolean isSameProcess(GreetingMessage one, GreetingMessage other) {
        return Objects.equals(one.process(), other.process());
    }
}
