package io.holdfast.cache.model;

import static io.holdfast.cache.model.ClientModel.Variable.CHANGING;
import static io.holdfast.cache.model.ClientModel.Variable.CLIENT_COPY;
import static io.holdfast.cache.model.ClientModel.Variable.CLIENT_LEASE;
import static io.holdfast.cache.model.ClientModel.Variable.CLIENT_TICKS_LEFT;
import static io.holdfast.cache.model.ClientModel.Variable.CONFIRMED;
import static io.holdfast.cache.model.ClientModel.Variable.DIRECTORY_TICKS;
import static io.holdfast.cache.model.ClientModel.Variable.HELD;
import static io.holdfast.cache.model.ClientModel.Variable.HOLDER;
import static io.holdfast.cache.model.ClientModel.Variable.HOME_TICKS;
import static io.holdfast.cache.model.ClientModel.Variable.LEASES;
import static io.holdfast.cache.model.ClientModel.Variable.NODE_COPY;
import static io.holdfast.cache.model.ClientModel.Variable.NODE_LEASE;
import static io.holdfast.cache.model.ClientModel.Variable.POLL;
import static io.holdfast.cache.model.ClientModel.Variable.POLL_AGE;
import static io.holdfast.cache.model.ClientModel.Variable.POLL_SEQUENCE;
import static io.holdfast.cache.model.ClientModel.Variable.POLL_TICKS;
import static io.holdfast.cache.model.ClientModel.Variable.READ;
import static io.holdfast.cache.model.ClientModel.Variable.READS;
import static io.holdfast.cache.model.ClientModel.Variable.READ_DISCARDED;
import static io.holdfast.cache.model.ClientModel.Variable.READ_GRANTED;
import static io.holdfast.cache.model.ClientModel.Variable.READ_VERSION;
import static io.holdfast.cache.model.ClientModel.Variable.RECALLED;
import static io.holdfast.cache.model.ClientModel.Variable.RESTART_TICKS;
import static io.holdfast.cache.model.ClientModel.Variable.SEQUENCE;
import static io.holdfast.cache.model.ClientModel.Variable.VERSION;
import static io.holdfast.cache.model.ClientRule.ACKNOWLEDGEMENT_WAITS;
import static io.holdfast.cache.model.ClientRule.DROP_PRECEDES_CLOSE;
import static io.holdfast.cache.model.ClientRule.GRANT_NEEDS_NODE_COPY;
import static io.holdfast.cache.model.ClientRule.GRANT_PRECEDES_READ;
import static io.holdfast.cache.model.ClientRule.INVALIDATION_DISCARDS_READ;
import static io.holdfast.cache.model.ClientRule.LEASE_COUNTS_FROM_REQUEST;
import static io.holdfast.cache.model.ClientRule.LEASE_WITHIN_NODE_LEASE;
import static io.holdfast.cache.model.ClientRule.NEW_LEASE_STARTS_EMPTY;
import static io.holdfast.cache.model.ClientRule.NODE_LEASE_OUTLASTS_COPIES;
import static io.holdfast.cache.model.ClientRule.NO_EVICTION_HINT_WHILE_HELD;
import static io.holdfast.cache.model.ClientRule.NO_WRITER_DROP_WHILE_HELD;
import static io.holdfast.cache.model.ClientRule.REPEATED_ACKNOWLEDGEMENT_WAITS;
import static io.holdfast.cache.model.ClientRule.RESTART_WAITS;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * An exhaustive model of one client that keeps a copy of one entry. {@link Protocol} covers the messages between node and
 * home, so here they arrive at once; those between node and client may be delayed or lost. Leases count down in ticks.
 */
final class ClientModel {

    private static final int NODE_TICKS = 2;
    private static final int CLIENT_TICKS = 2;
    private static final int LEASES_MAX = 2;
    private static final int READS_MAX = 2;

    /** The phases of a read or poll, where 0 is idle. A read takes two steps at the node: the grant and the lookup. */
    private static final int SENT = 1;

    private static final int HALF_DONE = 2;
    private static final int ANSWERED = 3;

    /** The state consists of two bits for each of these. */
    enum Variable {
        /** 1 after the only change. */
        VERSION,
        CHANGING,
        /** Whether the home lists the node as a holder. */
        HOLDER,
        /** The remaining ticks of the node's lease at the home. */
        HOME_TICKS,
        /** Whether the node uses that lease. */
        NODE_LEASE,
        NODE_COPY,
        /** The remaining ticks of the wait after a restart. */
        RESTART_TICKS,
        /** The remaining ticks of the client's latest lease at the node. */
        DIRECTORY_TICKS,
        HELD,
        /** The sequence of the unconfirmed invalidation; 0 if there is none. */
        RECALLED,
        SEQUENCE,
        LEASES,
        CLIENT_LEASE,
        CLIENT_TICKS_LEFT,
        /** The version of the client's copy, plus one; 0 if it has none. */
        CLIENT_COPY,
        CONFIRMED,
        POLL,
        POLL_AGE,
        POLL_TICKS,
        POLL_SEQUENCE,
        READS,
        READ,
        READ_GRANTED,
        READ_VERSION,
        READ_DISCARDED
    }

    /** A mutable view of a packed state. */
    private static final class Bits {
        long packed;

        Bits(long packed) {
            this.packed = packed;
        }

        int get(Variable variable) {
            return (int) (packed >>> (2 * variable.ordinal())) & 3;
        }

        boolean is(Variable variable) {
            return get(variable) != 0;
        }

        void set(Variable variable, int value) {
            if (value < 0 || value > 3) {
                throw new IllegalStateException(variable + " cannot be " + value);
            }
            packed = (packed & ~(3L << (2 * variable.ordinal()))) | (long) value << (2 * variable.ordinal());
        }

        void clear(Variable... variables) {
            for (var variable : variables) {
                set(variable, 0);
            }
        }
    }

    private record Step(String name, Predicate<Bits> isEnabled, Consumer<Bits> effect) {}

    private record Predecessor(long state, String step) {}

    /** @param trace the shortest run after which the client can read an outdated copy; empty if there is none */
    record Finding(int states, List<String> trace) {}

    private final @Nullable ClientRule without;
    private final List<Step> steps = new ArrayList<>();

    private ClientModel(@Nullable ClientRule without) {
        this.without = without;
        step("time passes", _ -> true, this::tick);
        homeSteps();
        nodeSteps();
        leaseSteps();
        readSteps();
    }

    static Finding search(@Nullable ClientRule without) {
        var steps = new ClientModel(without).steps;
        var seen = new HashMap<Long, Predecessor>();
        seen.put(0L, new Predecessor(0, "start"));
        var queue = new ArrayDeque<>(List.of(0L));
        while (!queue.isEmpty()) {
            long state = queue.remove();
            var bits = new Bits(state);
            if (bits.is(CLIENT_TICKS_LEFT) && bits.is(CLIENT_COPY) && bits.get(CLIENT_COPY) != bits.get(VERSION) + 1) {
                var trace = new ArrayList<String>();
                for (long at = state;
                        at != 0;
                        at = Objects.requireNonNull(seen.get(at)).state()) {
                    trace.addFirst(Objects.requireNonNull(seen.get(at)).step());
                }
                return new Finding(seen.size(), trace);
            }
            for (var step : steps) {
                if (step.isEnabled().test(bits)) {
                    var next = new Bits(state);
                    step.effect().accept(next);
                    if (seen.putIfAbsent(next.packed, new Predecessor(state, step.name())) == null) {
                        queue.add(next.packed);
                    }
                }
            }
        }
        return new Finding(seen.size(), List.of());
    }

    private boolean keeps(ClientRule rule) {
        return rule != without;
    }

    private void step(String name, Predicate<Bits> isEnabled, Consumer<Bits> effect) {
        steps.add(new Step(name, isEnabled, effect));
    }

    private void tick(Bits s) {
        for (var timer : List.of(HOME_TICKS, RESTART_TICKS, DIRECTORY_TICKS, CLIENT_TICKS_LEFT)) {
            s.set(timer, Math.max(0, s.get(timer) - 1));
        }
        if (s.is(POLL)) {
            s.set(POLL_AGE, Math.min(CLIENT_TICKS, s.get(POLL_AGE) + 1));
        }
        if (!s.is(HOME_TICKS)) {
            s.clear(HOLDER, NODE_LEASE, NODE_COPY);
        }
        if (!s.is(DIRECTORY_TICKS)) {
            s.clear(HELD, RECALLED);
        }
    }

    private static boolean isHeld(Bits s) {
        return s.is(HELD) || s.is(RECALLED);
    }

    private static void recall(Bits s) {
        if (s.is(HELD)) {
            s.set(SEQUENCE, s.get(SEQUENCE) + 1);
            s.set(RECALLED, s.get(SEQUENCE));
            s.clear(HELD);
        }
    }

    private void homeSteps() {
        step("a change begins", s -> !s.is(VERSION), s -> s.set(CHANGING, 1));
        step("the change commits", s -> s.is(CHANGING) && !s.is(HOLDER), s -> {
            s.clear(CHANGING);
            s.set(VERSION, 1);
        });
        step("the node receives an invalidation", s -> s.is(CHANGING) && s.is(HOLDER), s -> {
            boolean waits = s.is(RESTART_TICKS)
                    || (s.is(HELD) && keeps(ACKNOWLEDGEMENT_WAITS))
                    || (s.is(RECALLED) && keeps(REPEATED_ACKNOWLEDGEMENT_WAITS));
            s.clear(NODE_COPY);
            recall(s);
            s.set(HOLDER, waits ? 1 : 0);
        });
    }

    private boolean mayEndNodeLease(Bits s) {
        return !s.is(NODE_LEASE) && !s.is(RESTART_TICKS) && !(isHeld(s) && keeps(NODE_LEASE_OUTLASTS_COPIES));
    }

    private void nodeSteps() {
        step("the node opens a lease", this::mayEndNodeLease, s -> {
            s.clear(HOLDER);
            s.set(NODE_LEASE, 1);
            s.set(HOME_TICKS, NODE_TICKS);
        });
        step("the node renews its lease", s -> s.is(NODE_LEASE), s -> s.set(HOME_TICKS, NODE_TICKS));
        step("the node stops using its lease", s -> s.is(NODE_LEASE), s -> {
            s.clear(NODE_LEASE, NODE_COPY);
            recall(s);
        });
        step("the node releases its lease", this::mayEndNodeLease, s -> s.clear(HOLDER, HOME_TICKS));
        step("the node fetches a copy", s -> s.is(NODE_LEASE) && !s.is(CHANGING), s -> {
            s.set(NODE_COPY, 1);
            s.set(HOLDER, 1);
        });
        step("the node evicts its copy", s -> s.is(NODE_COPY), s -> drop(s, NO_EVICTION_HINT_WHILE_HELD));
        step("the node writes", s -> s.is(NODE_COPY) && !s.is(VERSION), s -> {
            drop(s, NO_WRITER_DROP_WHILE_HELD);
            s.set(CHANGING, 1);
        });
        step("the node restarts", _ -> true, s -> {
            s.clear(NODE_LEASE, NODE_COPY, DIRECTORY_TICKS, HELD, RECALLED);
            s.set(RESTART_TICKS, keeps(RESTART_WAITS) ? CLIENT_TICKS : 0);
        });
    }

    private void drop(Bits s, ClientRule rule) {
        s.clear(NODE_COPY);
        if (!isHeld(s) || !keeps(rule)) {
            s.clear(HOLDER);
        }
    }

    private void leaseSteps() {
        step(
                "the client opens a lease",
                s -> !s.is(CLIENT_LEASE) && !s.is(DIRECTORY_TICKS) && s.get(LEASES) < LEASES_MAX,
                s -> {
                    s.set(LEASES, s.get(LEASES) + 1);
                    s.set(CLIENT_LEASE, 1);
                    s.set(DIRECTORY_TICKS, CLIENT_TICKS);
                    s.set(CLIENT_TICKS_LEFT, CLIENT_TICKS);
                    s.clear(SEQUENCE, CONFIRMED);
                });
        step("the client abandons its lease", s -> s.is(CLIENT_LEASE), s -> {
            s.clear(CLIENT_LEASE, CLIENT_TICKS_LEFT);
            endPoll(s);
            endRead(s);
            if (keeps(NEW_LEASE_STARTS_EMPTY)) {
                s.clear(CLIENT_COPY);
            }
        });
        step(
                "the node closes the lease",
                s -> !s.is(CLIENT_LEASE) || !keeps(DROP_PRECEDES_CLOSE),
                s -> s.clear(DIRECTORY_TICKS, HELD, RECALLED));
        step("the client polls", s -> s.is(CLIENT_LEASE) && !s.is(POLL), s -> s.set(POLL, SENT));
        step("the poll is lost", s -> s.is(POLL), ClientModel::endPoll);
        step("the node answers the poll", s -> s.get(POLL) == SENT && s.is(DIRECTORY_TICKS), this::renew);
        step("the client receives the renewal", s -> s.get(POLL) == ANSWERED, this::receiveRenewal);
    }

    private static int nodeTicks(Bits s) {
        return s.is(NODE_LEASE) ? s.get(HOME_TICKS) : 0;
    }

    private void renew(Bits s) {
        if (s.get(RECALLED) <= s.get(CONFIRMED)) {
            s.clear(RECALLED);
        }
        int ticks = isHeld(s) && keeps(LEASE_WITHIN_NODE_LEASE) ? Math.min(CLIENT_TICKS, nodeTicks(s)) : CLIENT_TICKS;
        s.set(DIRECTORY_TICKS, Math.max(s.get(DIRECTORY_TICKS), ticks));
        s.set(POLL, ANSWERED);
        s.set(POLL_TICKS, s.get(DIRECTORY_TICKS));
        s.set(POLL_SEQUENCE, s.get(RECALLED));
    }

    private void receiveRenewal(Bits s) {
        if (s.is(POLL_SEQUENCE)) {
            s.set(CONFIRMED, s.get(POLL_SEQUENCE));
            s.clear(CLIENT_COPY);
            if (s.is(READ) && keeps(INVALIDATION_DISCARDS_READ)) {
                s.set(READ_DISCARDED, 1);
            }
        }
        int age = keeps(LEASE_COUNTS_FROM_REQUEST) ? s.get(POLL_AGE) : 0;
        s.set(CLIENT_TICKS_LEFT, Math.max(0, s.get(POLL_TICKS) - age));
        endPoll(s);
    }

    private static void endPoll(Bits s) {
        s.clear(POLL, POLL_AGE, POLL_TICKS, POLL_SEQUENCE);
    }

    private void readSteps() {
        step("the client reads", s -> s.is(CLIENT_LEASE) && !s.is(READ) && s.get(READS) < READS_MAX, s -> {
            s.set(READS, s.get(READS) + 1);
            s.set(READ, SENT);
        });
        int grantPhase = keeps(GRANT_PRECEDES_READ) ? SENT : HALF_DONE;
        step("the node decides on the grant", s -> s.get(READ) == grantPhase, s -> {
            boolean isGranted = s.is(DIRECTORY_TICKS)
                    && (s.is(NODE_COPY) || !keeps(GRANT_NEEDS_NODE_COPY))
                    && (nodeTicks(s) >= s.get(DIRECTORY_TICKS) || !keeps(LEASE_WITHIN_NODE_LEASE));
            if (isGranted) {
                s.set(HELD, 1);
                s.set(READ_GRANTED, 1);
            }
            s.set(READ, grantPhase + 1);
        });
        step("the read requests no copy", s -> s.get(READ) == grantPhase, s -> s.set(READ, grantPhase + 1));
        step("the node reads the value", s -> s.get(READ) == SENT + HALF_DONE - grantPhase, s -> {
            s.set(READ_VERSION, s.get(VERSION));
            s.set(READ, s.get(READ) + 1);
        });
        step("the client receives the value", s -> s.get(READ) == ANSWERED, s -> {
            if (s.is(READ_GRANTED) && !s.is(READ_DISCARDED)) {
                s.set(CLIENT_COPY, s.get(READ_VERSION) + 1);
            }
            endRead(s);
        });
        step("the read is lost", s -> s.is(READ), ClientModel::endRead);
    }

    private static void endRead(Bits s) {
        s.clear(READ, READ_GRANTED, READ_VERSION, READ_DISCARDED);
    }
}
