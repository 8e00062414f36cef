package io.holdfast.cache.partition;

import io.holdfast.cache.CacheCommand;
import io.holdfast.cache.CacheLimits;
import io.holdfast.cache.CacheQueryResult.NodeLease;
import io.holdfast.cache.CacheResult;
import io.holdfast.cache.CacheResult.NodeKnown;
import io.holdfast.cache.CacheResult.Reason;
import io.holdfast.cache.CacheResult.Refused;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * The leases under which nodes keep copies. The leader detects when a lease expires, and proposes the expiry before it
 * applies changes without waiting for the node. The proposal has no effect if a renewal was applied before it.
 */
final class NodeLeaseTable {

    private final TreeMap<String, NodeLease> nodes = new TreeMap<>();

    /** Opens a lease. A higher incarnation replaces a lower one; a request with a lower one is outdated. */
    CacheResult open(CacheStepContext step, CacheCommand.OpenNode command) {
        var known = nodes.get(command.node());
        if (known == null && nodes.size() >= CacheLimits.NODES_MAX) {
            return new Refused(Reason.NODES_MAX, 0);
        }
        if (known == null || known.incarnation() < command.incarnation()) {
            known = new NodeLease(command.node(), command.incarnation(), 0, command.leaseMillis());
            nodes.put(command.node(), known);
            step.emit(new NodeLeaseEvent.Opened(command.node(), command.incarnation(), command.leaseMillis()));
        }
        return said(known.incarnation() == command.incarnation(), known);
    }

    CacheResult renew(CacheStepContext step, CacheCommand.RenewNode command) {
        var known = nodes.get(command.node());
        if (known == null || known.incarnation() != command.incarnation()) {
            return known == null ? new NodeKnown(false, 0, 0) : said(false, known);
        }
        if (command.renewal() > known.renewal()) {
            known = new NodeLease(command.node(), command.incarnation(), command.renewal(), known.leaseMillis());
            nodes.put(command.node(), known);
            step.emit(new NodeLeaseEvent.Renewed(command.node(), command.incarnation(), command.renewal()));
        }
        return said(true, known);
    }

    CacheResult expire(CacheStepContext step, CacheCommand.ExpireNode command) {
        var known = nodes.get(command.node());
        if (known == null) {
            return new NodeKnown(true, 0, 0);
        }
        if (known.incarnation() != command.incarnation() || known.renewal() != command.renewal()) {
            return said(known.incarnation() > command.incarnation(), known);
        }
        nodes.remove(command.node());
        step.emit(new NodeLeaseEvent.Expired(command.node(), command.incarnation()));
        return new NodeKnown(true, 0, 0);
    }

    private static NodeKnown said(boolean done, NodeLease known) {
        return new NodeKnown(done, known.incarnation(), known.renewal());
    }

    List<NodeLease> all() {
        return new ArrayList<>(nodes.values());
    }

    void load(NodeLease lease) {
        nodes.put(lease.node(), lease);
    }
}
