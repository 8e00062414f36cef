package io.holdfast.cache.protocol;

import io.holdfast.cache.CacheKey;
import io.holdfast.cache.CacheName;
import io.holdfast.cache.ClientIdentity;
import io.holdfast.cache.ClientRenewal;
import io.holdfast.cache.ClientRenewal.Refusal;
import io.holdfast.cache.ClientView;
import io.holdfast.cache.protocol.ClientLease.Copy;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The copies that clients hold under leases from this node. Towards a home, the node stands for its clients: it reports
 * a copy as dropped only when each client with that copy has confirmed its invalidation or has lost its lease.
 *
 * <p>Not thread-safe: callers serialise all calls. Times are milliseconds of a monotonic clock that never jumps ahead.
 */
public final class ClientDirectory {

    /** The maximum number of invalidations in one response. */
    static final int INVALIDATIONS_MAX = 1_000;

    /** A client that delays a change by more than the lease duration divided by this is penalized. */
    private static final int SLOW_DIVISOR = 6;

    /**
     * @param bytesMax memory for the copies that clients hold; invalidated copies may take as much again
     * @param predecessorUntilMillis until when clients of this node's previous process may still read their copies
     */
    public record Settings(long leaseMillis, int leasesMax, long bytesMax, long predecessorUntilMillis) {}

    /** The node that owns the directory. */
    public interface Node {

        /** The remaining time of the node's own lease for a data group; zero or negative if it has none. */
        long leaseMillis(int group);

        /** The lease has a new invalidation, or has ended. */
        void changed(String lease);
    }

    private final Settings settings;
    private final Node node;
    private final ClientPenalties penalties;
    private final Map<String, ClientLease> leases = new LinkedHashMap<>();
    private final Map<CacheKey, List<Copy>> copiesByKey = new LinkedHashMap<>();

    /** The copies that have not been invalidated, oldest first. */
    private final SequencedSet<Copy> held = new LinkedHashSet<>();

    private long heldBytes;
    private long recalledBytes;
    private long penalized;
    private long lastTickMillis = Long.MIN_VALUE / 2;

    /** The end of this node's last pause, during which it could not receive confirmations. */
    private long runningSinceMillis;

    public ClientDirectory(Settings settings, Node node) {
        this.settings = settings;
        this.node = node;
        this.penalties = new ClientPenalties(settings.leaseMillis());
    }

    /** Opens a lease without copies. The id must never have been used. */
    public ClientRenewal open(String id, ClientIdentity client, long nowMillis) {
        long penaltyMillis = penalties.remainingMillis(client, nowMillis);
        if (penaltyMillis > 0) {
            return ClientRenewal.refused(Refusal.SLOW, penaltyMillis);
        }
        if (leases.size() >= settings.leasesMax()) {
            return ClientRenewal.refused(Refusal.FULL, settings.leaseMillis());
        }
        leases.put(id, new ClientLease(id, client, nowMillis + settings.leaseMillis()));
        return new ClientRenewal(settings.leaseMillis(), List.of(), null, 0);
    }

    private @Nullable ClientLease find(String id, ClientIdentity client, long nowMillis) {
        var lease = leases.get(id);
        return lease != null && lease.client.equals(client) && nowMillis < lease.endsMillis ? lease : null;
    }

    /**
     * Records that the client has applied all invalidations up to a sequence.
     *
     * @return null, or why the confirmation is refused
     */
    public @Nullable Refusal confirm(String id, ClientIdentity client, long sequence, long nowMillis) {
        var lease = find(id, client, nowMillis);
        if (lease == null) {
            return Refusal.GONE;
        }
        if (sequence > lease.lastSequence) {
            return Refusal.UNKNOWN_SEQUENCE;
        }
        confirm(lease, sequence);
        return null;
    }

    private void confirm(ClientLease lease, long sequence) {
        while (!lease.recalls.isEmpty()
                && lease.recalls.getFirst().invalidation().sequence() <= sequence) {
            for (var copy : lease.recalls.removeFirst().copies()) {
                recalledBytes -= copy.bytes;
                unregister(copy);
            }
        }
        var ended =
                lease.waits.stream().filter(wait -> wait.sequence() <= sequence).toList();
        lease.waits.removeIf(wait -> wait.sequence() <= sequence);
        ended.forEach(wait -> wait.action().run());
    }

    private void unregister(Copy copy) {
        copiesByKey.computeIfPresent(copy.key, (_, copies) -> copies.remove(copy) && copies.isEmpty() ? null : copies);
        copy.lease.copiesByGroup.computeIfPresent(copy.group, (_, count) -> count == 1 ? null : count - 1);
    }

    /** Whether the lease exists and has no unconfirmed invalidations, so that its poll may be held. */
    public boolean isIdle(String id) {
        var lease = leases.get(id);
        return lease != null && lease.recalls.isEmpty();
    }

    /**
     * Renews a lease. It never outlasts the node's own lease for any of its copies, nor its oldest unconfirmed
     * invalidation by more than one lease duration.
     *
     * @param arrivedMillis when the request arrived
     */
    public ClientRenewal renew(String id, ClientIdentity client, long arrivedMillis, long nowMillis) {
        var lease = find(id, client, nowMillis);
        long penaltyMillis = penalties.remainingMillis(client, nowMillis);
        if (lease == null || penaltyMillis > 0) {
            return ClientRenewal.refused(penaltyMillis > 0 ? Refusal.SLOW : Refusal.GONE, penaltyMillis);
        }
        long from =
                lease.recalls.isEmpty() ? nowMillis : lease.recalls.getFirst().sinceMillis();
        long ends = from + settings.leaseMillis();
        for (int group : lease.copiesByGroup.keySet()) {
            ends = Math.min(ends, nowMillis + node.leaseMillis(group));
        }
        lease.endsMillis = Math.max(lease.endsMillis, ends);
        var invalidations = lease.recalls.stream()
                .limit(INVALIDATIONS_MAX)
                .map(ClientLease.Recall::invalidation)
                .toList();
        return new ClientRenewal(lease.endsMillis - arrivedMillis, invalidations, null, 0);
    }

    /** Ends a lease whose client has dropped all its copies. */
    public void close(String id, ClientIdentity client) {
        var lease = leases.get(id);
        if (lease != null && lease.client.isSameProcess(client)) {
            end(lease);
        }
    }

    private void end(ClientLease lease) {
        leases.remove(lease.id);
        for (var copy : lease.held.values()) {
            held.remove(copy);
            heldBytes -= copy.bytes;
            unregister(copy);
        }
        confirm(lease, lease.lastSequence);
        node.changed(lease.id);
    }

    /** Whether the lease is valid and may be granted copies. */
    public boolean admits(String id, ClientIdentity client, long nowMillis) {
        return find(id, client, nowMillis) != null
                && penalties.remainingMillis(client, nowMillis) == 0
                && recalledBytes <= settings.bytesMax();
    }

    /**
     * Registers a copy of an entry. The node must have a readable copy itself during this call, and must read the value
     * for the client afterwards.
     *
     * @return whether the client may keep that value
     */
    public boolean grant(String id, ClientIdentity client, CacheKey key, int group, List<String> tags, long nowMillis) {
        var lease = leases.get(id);
        if (lease == null || !admits(id, client, nowMillis) || nowMillis + node.leaseMillis(group) < lease.endsMillis) {
            return false;
        }
        var previous = lease.held.get(key);
        if (previous != null) {
            // The entry may have expired since, which changes its tags without an invalidation.
            held.remove(previous);
            heldBytes -= previous.bytes;
            unregister(previous);
        }
        var copy = new Copy(lease, key, group, tags);
        lease.held.put(key, copy);
        lease.copiesByGroup.merge(group, 1, Integer::sum);
        copiesByKey.computeIfAbsent(key, _ -> new ArrayList<>(2)).add(copy);
        held.add(copy);
        heldBytes += copy.bytes;
        while (heldBytes > settings.bytesMax()) {
            recall(held.getFirst(), nowMillis);
        }
        return true;
    }

    /** Whether a client may have a copy of the entry, so that the node must not report its own as dropped. */
    public boolean isHeld(CacheKey key) {
        return copiesByKey.containsKey(key);
    }

    /** Whether a client may have a copy of any entry of the data group. */
    public boolean isHeld(int group) {
        return leases.values().stream().anyMatch(lease -> lease.copiesByGroup.containsKey(group));
    }

    /** Whether the node may replace or release its lease for the data group, which frees the home from waiting for it. */
    public boolean mayEndNodeLease(int group, long nowMillis) {
        return nowMillis >= settings.predecessorUntilMillis() && !isHeld(group);
    }

    /**
     * Invalidates the clients' copies of an entry.
     *
     * @param acknowledge is run when the copies are gone, unless this method returns true. It is never run while clients
     *     of the previous process may have copies; the home then resends its invalidation
     * @return whether the node may acknowledge at once
     */
    public boolean invalidate(CacheKey key, long nowMillis, Runnable acknowledge) {
        return invalidate(copiesByKey.getOrDefault(key, List.of()), nowMillis, acknowledge);
    }

    /**
     * Like {@link #invalidate(CacheKey, long, Runnable)}, for the entries of a data group that have one of the tags.
     *
     * @param tags if empty, all entries of the cache
     */
    public boolean invalidate(int group, CacheName cache, List<String> tags, long nowMillis, Runnable acknowledge) {
        var copies = copiesOf(group).stream()
                .filter(copy ->
                        copy.key.cache().equals(cache) && (tags.isEmpty() || !Collections.disjoint(copy.tags, tags)))
                .toList();
        return invalidate(copies, nowMillis, acknowledge);
    }

    /** Invalidates all copies of a data group's entries, because the node no longer uses its lease. */
    public void invalidate(int group, long nowMillis) {
        recall(copiesOf(group), nowMillis);
    }

    private List<Copy> copiesOf(int group) {
        return copiesByKey.values().stream()
                .flatMap(List::stream)
                .filter(copy -> copy.group == group)
                .toList();
    }

    private boolean invalidate(List<Copy> copies, long nowMillis, Runnable acknowledge) {
        if (copies.isEmpty()) {
            return nowMillis >= settings.predecessorUntilMillis();
        }
        recall(copies, nowMillis);
        var awaited = new LinkedHashMap<ClientLease, Long>();
        copies.forEach(copy -> awaited.merge(copy.lease, copy.sequence, Math::max));
        int[] remaining = {awaited.size()};
        Runnable countDown = () -> {
            if (--remaining[0] == 0) {
                acknowledge.run();
            }
        };
        awaited.forEach((lease, sequence) -> lease.waits.add(new ClientLease.Wait(sequence, nowMillis, countDown)));
        return false;
    }

    /** A client with more of the copies than fit into one response drops its whole cache instead. */
    private void recall(List<Copy> copies, long nowMillis) {
        var byLease = new LinkedHashMap<ClientLease, Map<CacheName, List<Copy>>>();
        for (var copy : copies) {
            if (copy.sequence == 0) {
                byLease.computeIfAbsent(copy.lease, _ -> new TreeMap<>())
                        .computeIfAbsent(copy.key.cache(), _ -> new ArrayList<>())
                        .add(copy);
            }
        }
        byLease.forEach((lease, byCache) -> byCache.forEach((cache, some) -> {
            if (some.size() > INVALIDATIONS_MAX) {
                recall(lease, cache, null, some, nowMillis);
            } else {
                some.forEach(copy -> recall(copy, nowMillis));
            }
        }));
    }

    private void recall(Copy copy, long nowMillis) {
        recall(copy.lease, copy.key.cache(), copy.key.key(), List.of(copy), nowMillis);
    }

    private void recall(ClientLease lease, CacheName cache, @Nullable String key, List<Copy> copies, long nowMillis) {
        for (var copy : copies) {
            held.remove(copy);
            heldBytes -= copy.bytes;
            recalledBytes += copy.bytes;
        }
        lease.recall(cache, key, copies, nowMillis);
        node.changed(lease.id);
    }

    /** Penalizes slow clients and ends expired leases. Must be called many times per lease duration. */
    public void tick(long nowMillis) {
        long slowMillis = settings.leaseMillis() / SLOW_DIVISOR;
        if (nowMillis - lastTickMillis > slowMillis) {
            runningSinceMillis = nowMillis;
        }
        lastTickMillis = nowMillis;
        for (var lease : List.copyOf(leases.values())) {
            var wait = lease.waits.peekFirst();
            if (wait != null
                    && !lease.isPenalized
                    && nowMillis - Math.max(wait.sinceMillis(), runningSinceMillis) > slowMillis) {
                lease.isPenalized = true;
                penalized++;
                penalties.add(lease.client, wait.sinceMillis(), nowMillis);
            }
            if (nowMillis >= lease.endsMillis) {
                end(lease);
            }
        }
        penalties.forgetOld(nowMillis);
    }

    /** The names of the clients that may have a copy of the entry. */
    public List<String> holders(CacheKey key) {
        return copiesByKey.getOrDefault(key, List.of()).stream()
                .map(copy -> copy.lease.client.name())
                .distinct()
                .sorted()
                .toList();
    }

    public List<ClientView> views(long nowMillis) {
        return leases.values().stream().map(lease -> lease.view(nowMillis)).toList();
    }

    public int leaseCount() {
        return leases.size();
    }

    public int copyCount() {
        return held.size();
    }

    /** How often a client was penalized for delaying a change. */
    public long penalized() {
        return penalized;
    }
}
