package io.holdfast.raft.membership;

import io.holdfast.cluster.ClusterException;
import io.holdfast.disk.Identity;
import io.holdfast.nodes.NodeCommand.Locate;
import io.holdfast.raft.group.LocalGroup;
import io.holdfast.raft.group.NodeRegistry;
import io.holdfast.raft.group.NodeSetup;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.raft.peer.PeerRequest;
import io.holdfast.raft.peer.PeerResponse;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Has the {@link Registrar} record this node's labels and role. */
public final class NodeRegistration {

    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final Logger LOG = LoggerFactory.getLogger(NodeRegistration.class);

    private final Locate location;
    private final PeerDirectory peerDirectory;
    private final Supplier<Identity> identity;
    private final NodeRegistry nodeRegistry;
    private final Registrar registrar;
    private final AdmissionRequests admissions;
    private final AtomicBoolean busy = new AtomicBoolean();
    private volatile boolean confirmed;
    private volatile String loggedReason = "";

    NodeRegistration(
            NodeSetup setup,
            Supplier<Identity> identity,
            NodeRegistry nodeRegistry,
            Registrar registrar,
            AdmissionRequests admissions) {
        this.location = setup.node().location();
        this.peerDirectory = setup.members();
        this.identity = identity;
        this.nodeRegistry = nodeRegistry;
        this.registrar = registrar;
        this.admissions = admissions;
    }

    /** Makes one attempt before this node asks for a vote, because the choice of voters depends on their zones. */
    public void beforeJoining() {
        boolean isFounder = identity.get().peer().equals(location.node());
        if (!isFounder && !location.equals(Locate.unset(location.node()))) {
            record(admissions.askLeader(request(), TIMEOUT));
        }
    }

    /** A voter registers whenever the registry differs, any other node once after its start. */
    public void tick(LocalGroup coordination) {
        boolean isDone = coordination.isMember() ? nodeRegistry.has(location) : confirmed;
        boolean isLeaving =
                identity.get().removed() || (coordination.isMember() && nodeRegistry.isLeaving(location.node()));
        if (isDone || isLeaving || !nodeRegistry.hasRegistry() || !busy.compareAndSet(false, true)) {
            return;
        }
        Thread.ofVirtual().name("node-registration").start(() -> {
            try {
                record(
                        coordination.leads()
                                ? registrar.register(coordination, request())
                                : admissions.askLeader(request(), TIMEOUT));
            } catch (ClusterException e) {
                LOG.debug("cannot register this node; will retry", e);
            } finally {
                busy.set(false);
            }
        });
    }

    private PeerRequest.Register request() {
        return new PeerRequest.Register(peerDirectory.place(identity.get().peer()), location);
    }

    private void record(PeerResponse response) {
        confirmed = response instanceof PeerResponse.Noted;
        if (response instanceof PeerResponse.Declined(var reason) && !reason.equals(loggedReason)) {
            loggedReason = reason;
            LOG.info("waiting to register: {}", reason);
        }
    }
}
