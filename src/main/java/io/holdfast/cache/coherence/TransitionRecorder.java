package io.holdfast.cache.coherence;

import io.holdfast.cache.CacheKey;
import io.holdfast.cache.TransitionCause;
import io.holdfast.cache.access.CoherenceInspector.Recording;
import io.holdfast.cache.access.CoherenceInspector.Transition;
import io.holdfast.cache.protocol.CacheAgent;
import io.holdfast.cache.protocol.CopyObserver;
import io.holdfast.cache.protocol.CopyState;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;

/**
 * Records the latest transitions of this node's copies, for the few entries of a data group that were inspected
 * recently. A copy that may not be read counts as invalid. Hits never get here.
 *
 * <p>Not thread-safe: the lock of the agent guards it.
 */
final class TransitionRecorder implements CopyObserver {

    static final int ENTRIES_MAX = 32;
    static final int TRANSITIONS_MAX = 64;

    /** How long an entry is recorded after its last inspection. */
    static final Duration RETENTION = Duration.ofMinutes(10);

    private static final Set<TransitionCause> DROPPING = Set.of(
            TransitionCause.WRITE_STARTED,
            TransitionCause.INVALIDATION,
            TransitionCause.PURGE,
            TransitionCause.LEASE_ENDED);

    private final NearCache near;
    private final SuspendAwareClock clock;
    private final CacheAgent<CachedValue> agent;

    /** Ordered by the time of the last inspection. */
    private final SequencedMap<CacheKey, History> histories = new LinkedHashMap<>();

    TransitionRecorder(NearCache near, SuspendAwareClock clock, CacheAgent<CachedValue> agent) {
        this.near = near;
        this.clock = clock;
        this.agent = agent;
    }

    /** Returns what was recorded of the entry, and starts or prolongs its recording. */
    Recording inspect(CacheKey key) {
        var history = Objects.requireNonNullElseGet(histories.get(key), () -> new History(key));
        histories.putLast(key, history);
        if (histories.size() > ENTRIES_MAX) {
            histories.pollFirstEntry();
        }
        history.inspectedMillis = clock.millis();
        history.update(TransitionCause.EVICTION);
        return new Recording(history.sinceEpochMillis, history.omitted, List.copyOf(history.transitions));
    }

    @Override
    public void changed(CacheKey key, TransitionCause cause) {
        var history = histories.isEmpty() ? null : histories.get(key);
        if (history != null) {
            history.update(cause);
        }
    }

    @Override
    public void changed(TransitionCause cause) {
        long oldest = clock.millis() - RETENTION.toMillis();
        histories.values().removeIf(history -> history.inspectedMillis < oldest);
        histories.values().forEach(history -> history.update(cause));
    }

    /**
     * A copy at one moment.
     *
     * @param untilMillis when it becomes invalid unless something else happens
     * @param end why it does
     */
    private record Observation(CopyState state, long version, long untilMillis, TransitionCause end) {
        static final Observation INVALID =
                new Observation(CopyState.INVALID, 0, Long.MAX_VALUE, TransitionCause.EXPIRY);
    }

    private final class History {
        private final CacheKey key;
        private final long sinceEpochMillis = clock.wallMillis();
        private final ArrayDeque<Transition> transitions = new ArrayDeque<>();
        private Observation last;
        private long inspectedMillis;
        private long omitted;

        History(CacheKey key) {
            this.key = key;
            this.last = observe(clock.millis());
        }

        void update(TransitionCause cause) {
            long now = clock.millis();
            if (now >= last.untilMillis()) {
                advance(Observation.INVALID, last.end(), now - last.untilMillis());
            }
            var next = observe(now);
            // Caffeine reports an eviction some time after it has removed the copy, so another step may notice it.
            boolean isEvicted = next.state() == CopyState.INVALID && !DROPPING.contains(cause);
            advance(next, isEvicted ? TransitionCause.EVICTION : cause, 0);
        }

        private Observation observe(long now) {
            var copy = near.peek(key);
            if (copy == null || !agent.isReadable(copy, now)) {
                return Observation.INVALID;
            }
            long leaseUntil = agent.leaseUntilMillis();
            return new Observation(
                    copy.state(),
                    copy.value().lookup().version(),
                    Math.min(copy.untilMillis(), leaseUntil),
                    copy.untilMillis() <= leaseUntil ? TransitionCause.EXPIRY : TransitionCause.LEASE_ENDED);
        }

        private void advance(Observation next, TransitionCause cause, long agoMillis) {
            if (next.state() != last.state()) {
                if (transitions.size() == TRANSITIONS_MAX) {
                    transitions.removeFirst();
                    omitted++;
                }
                long earliest = transitions.isEmpty()
                        ? sinceEpochMillis
                        : transitions.getLast().epochMillis();
                transitions.add(new Transition(
                        Math.max(earliest, clock.wallMillis() - agoMillis),
                        String.valueOf(last.state().letter()),
                        String.valueOf(next.state().letter()),
                        next.state() == CopyState.INVALID ? last.version() : next.version(),
                        cause));
            }
            last = next;
        }
    }
}
