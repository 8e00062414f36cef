package io.holdfast.harness;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** The current state of the links between nodes. The relays consult it for every chunk. */
public final class Links {

    private record Distance(Duration roundTrip, Duration jitter) {}

    private final Set<Link> cut = ConcurrentHashMap.newKeySet();
    private final Set<Link> muted = ConcurrentHashMap.newKeySet();
    private final Set<Link> refused = ConcurrentHashMap.newKeySet();
    private final Map<Link, Duration> delays = new ConcurrentHashMap<>();
    private final Map<Link, Distance> distances = new ConcurrentHashMap<>();
    private final Random random = new Random(Long.getLong("seed", 1));
    private final Map<String, Uplink> uplinks = new ConcurrentHashMap<>();

    /** Connections that were opened in an earlier generation silently drop their data. */
    private final AtomicInteger generation = new AtomicInteger();

    /** Whether the node that opened a connection can be identified, which link control requires. */
    public static boolean supported() {
        return SocketOwners.supported();
    }

    /** Blocks all traffic on existing and new connections that {@code from} opens to {@code to}. */
    synchronized void cut(Link link) {
        cut.add(link);
    }

    /** Blocks all bytes in this direction on every connection, both requests and responses. */
    synchronized void mute(Link link) {
        muted.add(link);
    }

    /** New connections are reset. */
    synchronized void refuse(Link link) {
        refused.add(link);
    }

    /** Heals the links, and delivers the buffered data. */
    synchronized void heal(Link link) {
        cut.remove(link);
        muted.remove(link);
        refused.remove(link);
        notifyAll();
    }

    synchronized void healAll() {
        cut.clear();
        muted.clear();
        refused.clear();
        delays.clear();
        uplinks.clear();
        notifyAll();
    }

    /** Delays all bytes in this direction on every connection. */
    void delay(Link link, Duration time) {
        delays.put(link, time);
    }

    /** Sets the round trip between two nodes. A distance is not a fault, so healing does not remove it. */
    public void distance(String one, String other, Duration roundTrip) {
        distance(one, other, roundTrip, Duration.ZERO);
    }

    /** @param jitter the maximum random delay that is added to each chunk, in each direction */
    void distance(String one, String other, Duration roundTrip, Duration jitter) {
        var distance = new Distance(roundTrip, jitter);
        distances.put(new Link(one, other), distance);
        distances.put(new Link(other, one), distance);
    }

    /** Sets the same distance between all of these nodes. */
    public void distance(List<String> nodes, Duration roundTrip, Duration jitter) {
        nodes.forEach(one -> nodes.forEach(other -> distance(one, other, roundTrip, jitter)));
    }

    /** Waits for the round trip that TCP needs to open a connection over this link's distance. */
    void awaitHandshake(Link connection) throws InterruptedException {
        if (distances.get(connection) instanceof Distance distance) {
            Thread.sleep(distance.roundTrip());
        }
    }

    /** Routes all of the node's outgoing peer traffic through the uplink. */
    public void limit(String node, Uplink uplink) {
        uplinks.put(node, uplink);
    }

    /** Returns null if this direction is not throttled. */
    @Nullable
    Uplink uplink(Link direction) {
        return uplinks.get(direction.from());
    }

    /** Silently drops all further data on the open connections, as when a firewall loses their state. */
    public void silenceConnections() {
        generation.incrementAndGet();
    }

    int generation() {
        return generation.get();
    }

    long delayNanos(Link direction) {
        long nanos = delays.getOrDefault(direction, Duration.ZERO).toNanos();
        if (distances.get(direction) instanceof Distance(var roundTrip, var jitter)) {
            nanos += roundTrip.toNanos() / 2 + random.nextLong(jitter.toNanos() + 1);
        }
        return nanos;
    }

    /** Whether new connections are accepted immediately, regardless of their origin. */
    boolean areAllOpen() {
        return cut.isEmpty() && muted.isEmpty() && refused.isEmpty();
    }

    boolean isRefused(Link connection) {
        return refused.contains(connection);
    }

    /** Blocks until the connection may carry data in the given direction. */
    void awaitOpen(Link connection, Link direction) throws InterruptedException {
        if (isOpen(connection, direction)) {
            return;
        }
        synchronized (this) {
            while (!isOpen(connection, direction)) {
                wait();
            }
        }
    }

    private boolean isOpen(Link connection, Link direction) {
        return !cut.contains(connection) && !muted.contains(direction);
    }

    @Override
    public String toString() {
        return "cut %s, muted %s, refused %s, delayed %s".formatted(cut, muted, refused, delays);
    }
}
