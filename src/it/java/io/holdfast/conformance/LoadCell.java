package io.holdfast.conformance;

import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** A cell of the load table: how a load ends, and what happens while it runs. */
record LoadCell(Ending ending, Meanwhile meanwhile) {

    enum Ending {
        VALUE,
        NOTHING,
        NESTED,
        ONE_EXCEPTION,
        CANCELLED,
        KILLED,
        EXCEPTION,
        /** Every load throws an exception, but the cache has a stale value. */
        STALE,
        REFUSED,
        UNENCODABLE,
        UNREACHABLE;

        boolean succeedsAtOnce() {
            return this == VALUE || this == NOTHING || this == NESTED;
        }

        boolean failsOnce() {
            return this == ONE_EXCEPTION || this == CANCELLED || this == KILLED;
        }

        /** Returns whether the callers wait for a lease or a timeout. */
        boolean isSlow() {
            return this == KILLED || this == UNREACHABLE;
        }
    }

    enum Meanwhile {
        NOTHING,
        WRITE,
        DELETE,
        PURGE,
        CLEAR,
        /** Purges and deletes overtake several loads in a row. */
        INVALIDATIONS,
        LEADER_CHANGE;

        boolean changesTheValue() {
            return this != NOTHING && this != LEADER_CHANGE;
        }
    }

    static List<LoadCell> all() {
        return Stream.of(Ending.values())
                .flatMap(ending -> Stream.of(Meanwhile.values()).map(meanwhile -> new LoadCell(ending, meanwhile)))
                .toList();
    }

    /** Returns the cells that are easiest to get wrong, and two others. None needs a second node. */
    static List<LoadCell> sample(Random random) {
        Predicate<LoadCell> isSteady = cell -> cell.meanwhile != Meanwhile.LEADER_CHANGE;
        return Stream.of(
                        new LoadCell(Ending.NOTHING, Meanwhile.PURGE),
                        new LoadCell(Ending.VALUE, Meanwhile.INVALIDATIONS),
                        new LoadCell(Ending.NESTED, Meanwhile.NOTHING),
                        new LoadCell(Ending.EXCEPTION, Meanwhile.NOTHING),
                        new LoadCell(Ending.STALE, Meanwhile.NOTHING),
                        draw(random, isSteady.and(cell -> cell.ending == Ending.UNREACHABLE)),
                        draw(random, isSteady))
                .distinct()
                .toList();
    }

    private static LoadCell draw(Random random, Predicate<LoadCell> condition) {
        var cells = all().stream().filter(condition).toList();
        return cells.get(random.nextInt(cells.size()));
    }

    @Override
    public String toString() {
        return (ending + "-" + meanwhile).toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
