package io.holdfast.cache.model;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Searches the state space breadth first, so that the first violation found has the shortest possible trace. */
final class Explorer {

    /**
     * The result of a search.
     *
     * @param states the number of states visited
     * @param depth the greatest depth reached
     * @param exhausted whether all states were visited
     * @param broken the violated invariant and its trace; null if there was no violation
     */
    record Finding(
            int states,
            int depth,
            boolean exhausted,
            @Nullable String broken) {

        @Override
        public String toString() {
            return "%,d states, depth %d, %s: %s"
                    .formatted(states, depth, exhausted ? "all" : "not all", broken == null ? "no violation" : broken);
        }
    }

    private static final int[][][] NAMINGS = {
        {}, {{0}}, {{0, 1}, {1, 0}}, {{0, 1, 2}, {0, 2, 1}, {1, 0, 2}, {1, 2, 0}, {2, 0, 1}, {2, 1, 0}}
    };

    private final Protocol protocol;
    private final ModelInvariants promises;
    private final boolean lookInside;
    private final int statesMax;
    private final int[][] namings;

    private Explorer(ModelBounds bounds, Rules rules, boolean lookInside, int statesMax) {
        this.protocol = new Protocol(bounds, rules);
        this.promises = new ModelInvariants(bounds);
        this.lookInside = lookInside;
        this.statesMax = statesMax;
        this.namings = NAMINGS[bounds.nodes()];
    }

    /** Searches for violations of any invariant, with all rules enabled. */
    static Finding search(ModelBounds bounds, int statesMax) {
        return new Explorer(bounds, Rules.ALL, true, statesMax).search();
    }

    /** Searches for client-visible violations, with the given rule disabled. */
    static Finding searchWithout(Rule rule, ModelBounds bounds, int statesMax) {
        return new Explorer(bounds, Rules.without(rule), false, statesMax).search();
    }

    private Finding search() {
        var seen = new Fingerprints();
        List<State> level = List.of(protocol.first());
        seen.add(level.getFirst().fingerprint(namings));
        for (int depth = 0; !level.isEmpty(); depth++) {
            var next = new ArrayList<State>();
            var broken = new ArrayList<String>(1);
            for (var state : level) {
                protocol.expand(state, (after, what, who, which) -> {
                    boolean isNew = seen.add(after.fingerprint(namings));
                    if (isNew) {
                        next.add(after);
                    }
                    var promise = isNew || isBroken(what) ? broken(after, what) : null;
                    if (promise != null && broken.isEmpty()) {
                        broken.add(promise);
                    }
                });
                if (!broken.isEmpty()) {
                    return new Finding(seen.size(), depth + 1, false, broken.getFirst() + story(depth + 1));
                }
                if (seen.size() >= statesMax) {
                    return new Finding(seen.size(), depth + 1, false, null);
                }
            }
            if (next.isEmpty()) {
                return new Finding(seen.size(), depth, true, null);
            }
            level = next;
        }
        throw new IllegalStateException("there is a first state");
    }

    /**
     * Whether the step itself violates an invariant. Such a step is reported even if its resulting state was already
     * visited.
     */
    private static boolean isBroken(String what) {
        return what.startsWith(Protocol.BROKEN);
    }

    private @Nullable String broken(State after, String what) {
        if (isBroken(what)) {
            return what.substring(Protocol.BROKEN.length());
        }
        var promise = promises.brokenForClients(after);
        return promise == null && lookInside ? promises.brokenInside(after) : promise;
    }

    private record Predecessor(@Nullable State from, String by) {}

    /** Searches again, and records how each state was reached, to report the steps that led to the violation. */
    private String story(int depthMax) {
        Map<Long, Predecessor> came = new HashMap<>();
        List<State> level = List.of(protocol.first());
        came.put(level.getFirst().fingerprint(namings), new Predecessor(null, "at first"));
        var story = new StringBuilder();
        for (int depth = 0; depth < depthMax; depth++) {
            var next = new ArrayList<State>();
            for (var state : level) {
                protocol.expand(state, (after, what, who, which) -> {
                    var by = what + " " + who + " " + (which > State.ALL ? Message.toString(which) : which);
                    boolean isNew = came.putIfAbsent(after.fingerprint(namings), new Predecessor(state, by)) == null;
                    if (isNew) {
                        next.add(after);
                    }
                    if (story.isEmpty() && (isNew || isBroken(what)) && broken(after, what) != null) {
                        story.append(tell(came, state)).append("%n%s%n%s".formatted(by, after));
                    }
                });
                if (!story.isEmpty()) {
                    return story.toString();
                }
            }
            level = next;
        }
        throw new IllegalStateException("the second search found less than the first");
    }

    private String tell(Map<Long, Predecessor> came, State last) {
        var steps = new ArrayList<String>();
        @Nullable State state = last;
        while (state != null) {
            var how = Objects.requireNonNull(came.get(state.fingerprint(namings)));
            steps.add("%n%s%n%s".formatted(how.by(), state));
            state = how.from();
        }
        return String.join("", steps.reversed());
    }
}
