package io.holdfast.cache.protocol;

import io.holdfast.cache.protocol.CopyDirectory.Entry;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a home knows about the copies of an entry.
 *
 * @param holders nodes that may have a copy
 * @param owner the node that has the only copy; null if there is none
 * @param awaited nodes with an unacknowledged invalidation
 * @param changes number of changes of the entry in flight
 * @param sweeping whether a purge or clear of its cache is in flight
 */
public record HomeCopyView(
        long term, List<String> holders, @Nullable String owner, List<String> awaited, int changes, boolean sweeping) {

    public HomeCopyView {
        holders = List.copyOf(holders);
        awaited = List.copyOf(awaited);
    }

    /** A node's lease and its remaining time at the home. */
    public record Lease(String node, long incarnation, long renewal, long remainingMillis) {}

    /** @param inherited a bit for each node that may have a copy of entries that are not in the directory */
    static HomeCopyView of(long term, @Nullable Entry entry, long inherited, NodeLeases leases, boolean isSwept) {
        if (entry == null) {
            return new HomeCopyView(term, names(inherited, leases), null, List.of(), 0, isSwept);
        }
        var owner = entry.alone < 0 ? null : leases.at(entry.alone).node;
        return new HomeCopyView(
                term,
                names(entry.holders(), leases),
                owner,
                names(entry.awaited, leases),
                entry.changes.size(),
                isSwept);
    }

    private static List<String> names(long places, NodeLeases leases) {
        var names = new ArrayList<String>();
        for (long rest = places; rest != 0; rest &= rest - 1) {
            names.add(leases.at(Long.numberOfTrailingZeros(rest)).node);
        }
        return names;
    }
}
