package io.holdfast.raft.group;

import io.holdfast.cluster.ClusterNode;
import io.holdfast.cluster.LinkMonitor;
import io.holdfast.raft.config.ConsensusProperties;
import io.holdfast.raft.config.ElectionTimeout;
import io.holdfast.raft.peer.PeerClients;
import io.holdfast.raft.peer.PeerRequest;
import io.holdfast.raft.peer.RoundTrips;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Selects this node's election timeout from its round trips. Ratis cannot change the timeout of an open group, and
 * after an outage no node responds before its groups are open. So a node measures before it first joins, and afterwards
 * keeps a long round trip in a file for its next start.
 */
public final class ElectionTuner implements LinkMonitor {

    static final String FILE = "round-trip";

    /** More than a measurement needs, so that founders do not restart their servers while others still measure. */
    private static final int PINGS = RoundTrips.SAMPLES_MIN + 5;

    private static final long PING_MILLIS = 1_000;

    /** A greater value in the file is considered damage. */
    private static final long ROUND_TRIP_MILLIS_MAX = 10_000;

    private static final Logger LOG = LoggerFactory.getLogger(ElectionTuner.class);

    private final ConsensusProperties properties;
    private final Path file;
    private final PeerClients peerClients;
    private final Supplier<List<ClusterNode>> nodes;
    private final Supplier<List<String>> members;
    private Duration stored;
    private volatile ElectionTimeout timeout;

    /**
     * @param nodes all other nodes
     * @param members the addresses of the nodes with which this one shares a group
     */
    ElectionTuner(
            ConsensusProperties properties,
            Path dataDirectory,
            PeerClients peerClients,
            Supplier<List<ClusterNode>> nodes,
            Supplier<List<String>> members) {
        this.properties = properties;
        this.file = dataDirectory.resolve(FILE);
        this.peerClients = peerClients;
        this.nodes = nodes;
        this.members = members;
        this.stored = read(file);
        this.timeout = properties.electionTimeout(stored);
    }

    public ElectionTimeout timeout() {
        return timeout;
    }

    /**
     * Selects the timeout anew; no group may be open. On a local network this takes one ping.
     *
     * @param founders the nodes to measure if any of them remains, since other nodes may be far edge nodes
     */
    public void measure(Set<String> founders) {
        if (properties.hasElectionTimeout()) {
            return;
        }
        var all = nodes.get();
        var remaining =
                all.stream().filter(node -> founders.contains(node.node())).toList();
        var addresses = (remaining.isEmpty() ? all : remaining)
                .stream().map(ClusterNode::address).toList();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            addresses.forEach(address -> threads.execute(() -> pingWhileFar(address)));
        }
        var roundTrip = longest(addresses);
        store(roundTrip);
        timeout = ElectionTimeout.of(roundTrip);
    }

    private void pingWhileFar(String address) {
        for (int ping = 0; ping < PINGS; ping++) {
            long sentNanos = System.nanoTime();
            boolean failed = peerClients
                    .ping(address, new PeerRequest.Ping(), PING_MILLIS)
                    .handle((_, failure) -> failure != null)
                    .join();
            if (failed || suitsDefault(Duration.ofNanos(System.nanoTime() - sentNanos))) {
                return;
            }
        }
    }

    /** Updates the file if the round trip has changed by more than a tenth. */
    public synchronized void tick() {
        var addresses = members.get();
        var roundTrip = longest(addresses);
        var change = roundTrip.minus(stored);
        if (change.abs().compareTo(stored.dividedBy(10)) > 0 && (change.isPositive() || areMeasured(addresses))) {
            store(roundTrip);
        }
    }

    @Override
    public Status status() {
        var millis = new TreeMap<String, Double>();
        for (var node : nodes.get()) {
            var roundTrip = peerClients.roundTrips().to(node.address());
            if (!roundTrip.isZero()) {
                millis.put(node.node(), Math.ceilDiv(roundTrip.toNanos(), 100_000) / 10.0);
            }
        }
        return new Status(millis, timeout.min().toMillis(), advice());
    }

    private @Nullable String advice() {
        var addresses = members.get();
        var roundTrip = longest(addresses);
        var suitable = ElectionTimeout.of(roundTrip);
        boolean isShort = timeout.isTooShortFor(roundTrip);
        boolean isLong = !properties.hasElectionTimeout()
                && areMeasured(addresses)
                && timeout.min().compareTo(suitable.min().multipliedBy(2)) > 0;
        if (!isShort && !isLong) {
            return null;
        }
        var remedy = properties.hasElectionTimeout()
                ? "remove holdfast.raft.election-timeout-min and -max, or set them to "
                        + suitable.min().toMillis() + "ms and " + suitable.max().toMillis() + "ms"
                : "restart this node to adjust it";
        return "the election timeout of " + timeout.min().toMillis() + " ms is too " + (isShort ? "short" : "long")
                + " for a round trip of " + roundTrip.toMillis() + " ms; " + remedy;
    }

    private Duration longest(List<String> addresses) {
        return addresses.stream()
                .map(peerClients.roundTrips()::to)
                .max(Comparator.naturalOrder())
                .orElse(Duration.ZERO);
    }

    private boolean areMeasured(List<String> addresses) {
        return !addresses.isEmpty()
                && addresses.stream().map(peerClients.roundTrips()::to).noneMatch(Duration::isZero);
    }

    private static boolean suitsDefault(Duration roundTrip) {
        return ElectionTimeout.of(roundTrip).equals(ElectionTimeout.LOCAL);
    }

    private synchronized void store(Duration roundTrip) {
        try {
            if (!suitsDefault(roundTrip)) {
                Files.writeString(file, Long.toString(roundTrip.toMillis()));
            } else if (Files.exists(file)) {
                Files.delete(file);
            }
        } catch (IOException e) {
            LOG.warn("{} cannot be updated: {}", file, e.toString());
        }
        stored = roundTrip;
    }

    private static Duration read(Path file) {
        try {
            long millis =
                    Files.exists(file) ? Long.parseLong(Files.readString(file).strip()) : 0;
            if (millis >= 0 && millis <= ROUND_TRIP_MILLIS_MAX) {
                return Duration.ofMillis(millis);
            }
        } catch (IOException | NumberFormatException e) {
            LOG.debug("cannot read {}", file, e);
        }
        LOG.warn("{} is unreadable; assuming a local network until the next start", file);
        return Duration.ZERO;
    }
}
