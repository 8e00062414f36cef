package io.holdfast.raft.ratis;

import io.holdfast.concurrent.PeriodicTask;
import io.holdfast.concurrent.PeriodicWork;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;

/** Keeps an {@link ElectionLink} open to each other member of each group. */
final class ElectionConnections implements AutoCloseable {

    private record Target(RaftGroupId group, String address) {}

    private final RaftServer server;
    private final SocketTransport.Endpoint endpoint;
    private final Map<Target, ElectionLink> links = new HashMap<>();
    private final PeriodicTask maintenance;
    private boolean isClosed;

    ElectionConnections(RaftServer server, SocketTransport.Endpoint endpoint) {
        this.server = server;
        this.endpoint = endpoint;
        this.maintenance = endpoint.scheduler().task(PeriodicWork.ELECTION_CONNECTIONS, this::maintain);
    }

    void start() {
        maintenance.startAfter(PeriodicWork.ELECTION_CONNECTIONS.period());
    }

    synchronized ElectionLink to(RaftGroupId group, String address) {
        var link = links.computeIfAbsent(
                new Target(group, address), _ -> new ElectionLink(address, endpoint.tls(), endpoint.roundTrips()));
        if (isClosed) {
            link.close();
        }
        return link;
    }

    private void maintain() {
        var targets = targets();
        discardIf(target -> !targets.contains(target));
        targets.forEach(target -> to(target.group(), target.address()).maintain());
    }

    /** Closes the connections of a group. They are opened again as usual. */
    void discard(RaftGroupId group) {
        discardIf(target -> target.group().equals(group));
    }

    private synchronized void discardIf(Predicate<Target> isUnwanted) {
        links.forEach((target, link) -> {
            if (isUnwanted.test(target)) {
                link.close();
            }
        });
        links.keySet().removeIf(isUnwanted);
    }

    private Set<Target> targets() {
        var targets = new HashSet<Target>();
        for (var group : server.getGroupIds()) {
            try {
                server.getDivision(group).getRaftConf().getCurrentPeers().stream()
                        .filter(peer -> !peer.getId().equals(server.getId()))
                        .forEach(peer -> targets.add(
                                new Target(group, endpoint.addresses().apply(peer))));
            } catch (IOException _) {
                // The group has been closed meanwhile.
            }
        }
        return targets;
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        maintenance.stop();
        links.values().forEach(ElectionLink::close);
    }
}
