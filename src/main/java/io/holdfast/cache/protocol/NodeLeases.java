package io.holdfast.cache.protocol;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The committed node leases, with their expiry times on the home's clock. */
final class NodeLeases {

    /** The capacity of the bit sets that track nodes. */
    static final int NODES_MAX = 64;

    /**
     * A node that does not acknowledge invalidations gets no lease for this many lease durations; then it may try
     * again.
     */
    private static final int REFUSED_LEASES = 10;

    /** The lease of a node. */
    static final class Lease {
        final String node;
        final int index;
        /** 0 if the node has no lease. */
        long incarnation;

        long renewal;
        long lengthMillis;
        long endsMillis;
        /** When to propose the end of the lease to the log, for the first time or again. */
        long proposeEndMillis;
        /** When the node last acknowledged an invalidation. */
        long heardMillis = Long.MIN_VALUE;
        /** The node gets no lease before this time. */
        long refusedUntilMillis = Long.MIN_VALUE;

        Lease(String node, int index) {
            this.node = node;
            this.index = index;
        }

        boolean isLive() {
            return incarnation != 0;
        }
    }

    private final long usualMillis;
    private final Map<String, Lease> byNode = new TreeMap<>();
    private final List<Lease> byIndex = new ArrayList<>();
    private long lastTickMillis = Long.MIN_VALUE;
    /** The end of this home's last pause, during which it could not receive acknowledgements. */
    private long runningSinceMillis;

    /** @param usualMillis the usual duration of a lease */
    NodeLeases(long usualMillis) {
        this.usualMillis = usualMillis;
    }

    /** Registers a committed lease; returns null if no node index is free. */
    @Nullable
    Lease opened(String node, long incarnation, long renewal, long lengthMillis, long nowMillis) {
        var lease = byNode.get(node);
        if (lease == null) {
            int index = freeIndex();
            if (index < 0) {
                return null;
            }
            lease = new Lease(node, index);
            byIndex.set(index, lease);
            byNode.put(node, lease);
        }
        lease.incarnation = incarnation;
        lease.lengthMillis = lengthMillis;
        renew(lease, renewal, nowMillis);
        return lease;
    }

    /** Returns an index that was never used, else that of a node without a lease, which has no copies. */
    private int freeIndex() {
        if (byIndex.size() < NODES_MAX) {
            byIndex.add(new Lease("", byIndex.size()));
            return byIndex.size() - 1;
        }
        for (var lease : byIndex) {
            if (!lease.isLive()) {
                byNode.remove(lease.node);
                return lease.index;
            }
        }
        return -1;
    }

    void renewed(String node, long incarnation, long renewal, long nowMillis) {
        var lease = live(node, incarnation);
        if (lease != null) {
            renew(lease, renewal, nowMillis);
        }
    }

    private void renew(Lease lease, long renewal, long nowMillis) {
        lease.renewal = renewal;
        lease.endsMillis = nowMillis + lease.lengthMillis;
        lease.proposeEndMillis = lease.endsMillis;
    }

    /** The node's lease if it has this incarnation. */
    @Nullable
    Lease live(String node, long incarnation) {
        var lease = byNode.get(node);
        return lease != null && lease.isLive() && lease.incarnation == incarnation ? lease : null;
    }

    @Nullable
    Lease find(String node) {
        return byNode.get(node);
    }

    /**
     * Whether the node is or recently was unresponsive: it sent no acknowledgement for a full lease duration while one
     * was outstanding.
     *
     * @param sinceMillis when the oldest outstanding invalidation was first sent
     */
    boolean isUnresponsive(Lease lease, long sinceMillis, long nowMillis) {
        if (sinceMillis != EntryInvalidations.NEVER && isRunning(nowMillis)) {
            long silentSinceMillis = Math.max(Math.max(sinceMillis, lease.heardMillis), runningSinceMillis);
            if (nowMillis - silentSinceMillis >= usualMillis) {
                lease.refusedUntilMillis = nowMillis + REFUSED_LEASES * usualMillis;
            }
        }
        return nowMillis < lease.refusedUntilMillis;
    }

    /**
     * Called on every tick, many times per lease. A pause of this process does not count as unresponsiveness of the
     * nodes.
     */
    void tick(long nowMillis) {
        if (!isRunning(nowMillis)) {
            runningSinceMillis = nowMillis;
        }
        lastTickMillis = nowMillis;
    }

    private boolean isRunning(long nowMillis) {
        return lastTickMillis != Long.MIN_VALUE && nowMillis - lastTickMillis < usualMillis / 2;
    }

    /** Records that the node has sent an acknowledgement. */
    @Nullable
    Lease heard(String node, long nowMillis) {
        var lease = byNode.get(node);
        if (lease != null) {
            lease.heardMillis = nowMillis;
        }
        return lease;
    }

    Lease at(int index) {
        return byIndex.get(index);
    }

    /** The current leases and their remaining times at the home. */
    List<HomeCopyView.Lease> views(long nowMillis) {
        return byIndex.stream()
                .filter(Lease::isLive)
                .map(lease -> new HomeCopyView.Lease(
                        lease.node, lease.incarnation, lease.renewal, Math.max(0, lease.endsMillis - nowMillis)))
                .toList();
    }

    /** A bit set with one bit per node with a lease. */
    long live() {
        long live = 0;
        for (var lease : byIndex) {
            if (lease.isLive()) {
                live |= 1L << lease.index;
            }
        }
        return live;
    }

    /** Reports each expired lease, and again every {@code againMillis} until its expiry is committed. */
    void ended(long nowMillis, long againMillis, Consumer<Lease> each) {
        for (var lease : byIndex) {
            if (lease.isLive() && nowMillis >= lease.proposeEndMillis) {
                lease.proposeEndMillis = nowMillis + againMillis;
                each.accept(lease);
            }
        }
    }
}
