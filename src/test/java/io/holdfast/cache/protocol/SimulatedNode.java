package io.holdfast.cache.protocol;

import io.holdfast.cache.CacheKey;
import io.holdfast.cache.CacheName;
import io.holdfast.cache.model.Rule;
import io.holdfast.cache.protocol.SimulatedLog.Content;
import io.holdfast.cluster.TermConfirmation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A simulated node: its cache agent, its copies, and the clients with requests in flight. */
final class SimulatedNode {

    static final long LEASE_MILLIS = 250;
    private static final long TIMEOUT_MILLIS = 30;

    /** A pending client read, with the version that was committed when it started. */
    record Reader(CacheKey key, long since) {}

    /** Observes each completed read and the value that it returned. */
    interface Witness {
        void read(SimulatedNode node, Reader reader, Content content);
    }

    /** Stores copies in a map. */
    private static final class Lines implements CopyStore<Content> {
        final Map<CacheKey, CachedCopy<Content>> cachedCopies = new TreeMap<>();

        @Override
        public @Nullable CachedCopy<Content> get(CacheKey key) {
            return cachedCopies.get(key);
        }

        @Override
        public Iterable<CachedCopy<Content>> all() {
            return cachedCopies.values();
        }

        @Override
        public void put(CacheKey key, CachedCopy<Content> cachedCopy) {
            cachedCopies.put(key, cachedCopy);
        }

        @Override
        public @Nullable CachedCopy<Content> remove(CacheKey key) {
            return cachedCopies.remove(key);
        }

        @Override
        public void removeTagged(CacheName cache, List<String> tags) {
            cachedCopies
                    .values()
                    .removeIf(cachedCopy -> tags.isEmpty() || cachedCopy.value().tagged());
        }

        @Override
        public void clear() {
            cachedCopies.clear();
        }
    }

    /** Returns the node's lease duration, which differs between nodes. */
    static long leaseMillis(String node) {
        return LEASE_MILLIS + 50 * (node.charAt(node.length() - 1) % 3);
    }

    final String name;
    private final Rules rules;
    private final Lines lines = new Lines();
    private final Witness witness;
    private final Supplier<TermConfirmation> termConfirmation;
    private final double rate;
    final CacheAgent<Content> controller;
    private final Map<CacheKey, Reader> asking = new TreeMap<>();
    private final Map<CacheKey, List<Reader>> joined = new TreeMap<>();
    private final Map<Long, CacheAgent.Write> writes = new TreeMap<>();
    /** The copies that this node had when it lost its lease. */
    private final Map<CacheKey, CachedCopy<Content>> stashed = new TreeMap<>();

    long renewals;
    long openingSince;
    long pausedUntil;

    /**
     * @param termConfirmation supplies the node's Raft identity and current term
     * @param rate the speed of the node's clock relative to real time
     * @param starts the number of earlier node starts in this run
     */
    SimulatedNode(
            String name,
            Rules rules,
            Witness witness,
            Supplier<TermConfirmation> termConfirmation,
            double rate,
            long starts) {
        this.controller = new CacheAgent<>(lines, starts * 1_000_000);
        this.name = name;
        this.rules = rules;
        this.witness = witness;
        this.termConfirmation = termConfirmation;
        this.rate = rate;
    }

    int number() {
        return name.charAt(1) - '0';
    }

    long clock(long now) {
        return (long) (now * rate);
    }

    Map<CacheKey, CachedCopy<Content>> lines() {
        return lines.cachedCopies;
    }

    boolean canRead(CacheKey key, long now) {
        var cachedCopy = lines.get(key);
        return cachedCopy != null && controller.isReadable(cachedCopy, clock(now));
    }

    /** Starts a client read. Returns the request to send to the home, or null if none is needed. */
    @Nullable
    Letter read(CacheKey key, long committed, long now) {
        var reader = new Reader(key, committed);
        var cachedCopy = lines.get(key);
        if (cachedCopy != null && controller.isReadable(cachedCopy, clock(now))) {
            cachedCopy.use();
            witness.read(this, reader, cachedCopy.value());
            return null;
        }
        var under = controller.inFlight(key);
        var refreshRequest = under == null || under.read == null || !under.read.isRefresh() ? null : under.read;
        if (refreshRequest != null && clock(now) - refreshRequest.sentMillis() > TIMEOUT_MILLIS) {
            controller.abandon(refreshRequest);
        }
        return ask(reader, now);
    }

    private @Nullable Letter ask(Reader reader, long now) {
        var read = controller.beginRead(reader.key(), clock(now));
        if (read == null) {
            joined.computeIfAbsent(reader.key(), _ -> new ArrayList<>()).add(reader);
            return null;
        }
        asking.put(reader.key(), reader);
        return new Letter.Ask(name, read, termConfirmation.get());
    }

    /** Handles a read response. Returns a new request if clients that joined the read must retry, otherwise null. */
    @Nullable
    Letter told(Letter.Told told, long now) {
        var read = told.read();
        var under = controller.inFlight(read.key());
        if (under == null || under.read == null) {
            return null;
        }
        if (under.read.id() != read.id()) {
            if (rules.keep(Rule.ANSWER_NAMES_REQUEST)) {
                return null;
            }
            read = under.read;
        }
        var cachedCopy = controller.filled(read, mutated(told.answer(), read.sentMillis(), now), clock(now));
        var reader = asking.remove(read.key());
        if (reader != null) {
            witness.read(this, reader, told.answer().value());
        }
        Letter again = null;
        for (var other : List.copyOf(joined.getOrDefault(read.key(), List.of()))) {
            joined.get(read.key()).remove(other);
            if (cachedCopy != null || !rules.keep(Rule.JOINERS_NEED_A_GRANT)) {
                witness.read(this, other, told.answer().value());
            } else {
                var more = ask(other, now);
                again = more == null ? again : more;
            }
        }
        return again;
    }

    /**
     * Handles a refresh response. Returns a new request if clients that joined the refresh must retry, otherwise null.
     */
    @Nullable
    Letter offered(Letter.Offered offered, long now) {
        var read = controller.reading(offered.key(), offered.refreshRequest());
        var answer = offered.answer();
        if (read == null) {
            return null;
        }
        return answer == null ? leave(read, now) : told(new Letter.Told(name, read, answer), now);
    }

    /** Abandons the refresh, and retries the reads that had joined it. */
    private @Nullable Letter leave(CacheAgent.Read refreshRequest, long now) {
        controller.abandon(refreshRequest);
        Letter again = null;
        for (var other : List.copyOf(joined.getOrDefault(refreshRequest.key(), List.of()))) {
            joined.get(refreshRequest.key()).remove(other);
            var more = ask(other, now);
            again = more == null ? again : more;
        }
        return again;
    }

    private CacheAgent.Answer<Content> mutated(CacheAgent.Answer<Content> answer, long sent, long now) {
        var grant = answer.grant();
        if (grant != null && !rules.keep(Rule.ANSWER_NAMES_SESSION)) {
            grant = new CopyGrant(grant.term(), grant.number(), controller.incarnation(), grant.alone());
        }
        long lives = answer.livesMillis();
        if (lives != Long.MAX_VALUE && !rules.keep(Rule.TIME_COUNTS_FROM_REQUEST)) {
            lives += clock(now) - sent;
        }
        return new CacheAgent.Answer<>(grant, answer.value(), false, lives);
    }

    CacheAgent.Write write(CacheKey key, long now) {
        var flags = Flags.of(controller.inFlight(key));
        var held = lines.get(key);
        var write = controller.beginWrite(List.of(key), clock(now));
        writes.put(write.id(), write);
        if (!rules.keep(Rule.OWN_DROPS_INVALIDATE)) {
            flags.restore(controller.inFlight(key), true, true);
        }
        if (held != null && !rules.keep(Rule.WRITER_DROPS_ITS_COPY)) {
            lines.put(key, held);
        }
        return write;
    }

    void written(Letter.PutDone done, long now) {
        var key = done.key();
        if (key != null && writes.containsKey(done.write().id())) {
            controller.written(
                    done.write(), key, mutated(done.answer(), done.write().sentMillis(), now), clock(now));
        }
        controller.ended(done.write());
        writes.remove(done.write().id());
    }

    void giveUp() {
        for (var key : List.copyOf(asking.keySet())) {
            var under = controller.inFlight(key);
            if (under != null && under.read != null) {
                controller.abandon(under.read);
            }
            asking.remove(key);
            joined.remove(key);
        }
        writes.values().forEach(controller::ended);
        writes.clear();
    }

    @Nullable
    MessageToHome follow(MessageToNode order, long now) {
        return switch (order) {
            case MessageToNode.Invalidate one -> {
                var flags = Flags.of(controller.inFlight(one.key()));
                var done = controller.invalidate(one, clock(now));
                flags.restore(
                        controller.inFlight(one.key()),
                        !rules.keep(Rule.READS_ARE_INVALIDATED),
                        !rules.keep(Rule.WRITES_ARE_INVALIDATED));
                yield done;
            }
            case MessageToNode.InvalidateTags tags -> {
                var flags = new TreeMap<CacheKey, Flags>();
                Keys.ALL.forEach(key -> flags.put(key, Flags.of(controller.inFlight(key))));
                var done = controller.invalidate(tags);
                flags.forEach((key, before) -> before.restore(
                        controller.inFlight(key),
                        !rules.keep(Rule.PURGES_INVALIDATE_READS),
                        !rules.keep(Rule.PURGES_INVALIDATE_WRITES)));
                yield done;
            }
            case MessageToNode.Downgrade one -> {
                controller.downgrade(one);
                yield null;
            }
        };
    }

    @Nullable
    MessageToHome evict(CacheKey key) {
        var flags = Flags.of(controller.inFlight(key));
        var cachedCopy = lines.remove(key);
        if (cachedCopy == null) {
            return null;
        }
        var hint = controller.evicted(key, cachedCopy);
        if (!rules.keep(Rule.OWN_DROPS_INVALIDATE)) {
            flags.restore(controller.inFlight(key), true, true);
        }
        return hint;
    }

    void lost() {
        stashed.clear();
        stashed.putAll(lines.cachedCopies);
        controller.lost();
    }

    void opened(long incarnation, long untilMillis) {
        var kept = new TreeMap<>(stashed);
        kept.putAll(lines.cachedCopies);
        stashed.clear();
        controller.opened(incarnation, untilMillis);
        if (!rules.keep(Rule.NEW_SESSION_STARTS_EMPTY)) {
            kept.forEach((key, cachedCopy) -> {
                var old = cachedCopy.grant();
                var grant = new CopyGrant(old.term(), old.number(), incarnation, old.alone());
                lines.put(
                        key, new CachedCopy<>(cachedCopy.value(), grant, cachedCopy.state(), cachedCopy.untilMillis()));
            });
        }
    }

    /**
     * A saved copy of the invalidation flags of an entry's pending requests. Restoring it simulates a disabled rule.
     */
    private record Flags(boolean read, List<Long> writes) {

        static Flags of(CacheAgent.@Nullable Pending under) {
            if (under == null) {
                return new Flags(false, List.of());
            }
            var invalidated = under.writes.stream()
                    .filter(write -> write.isInvalidated)
                    .map(write -> write.id)
                    .toList();
            return new Flags(under.readIsInvalidated, invalidated);
        }

        void restore(CacheAgent.@Nullable Pending under, boolean forReads, boolean forWrites) {
            if (under == null) {
                return;
            }
            if (forReads) {
                under.readIsInvalidated = read;
            }
            if (forWrites) {
                under.writes.forEach(write -> write.isInvalidated = writes.contains(write.id));
            }
        }
    }
}
