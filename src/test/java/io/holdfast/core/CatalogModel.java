package io.holdfast.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.testing.CommandShrinker;
import io.holdfast.testing.Randomized;
import io.holdfast.testing.Rows;
import io.holdfast.testing.SeededRandom;
import io.holdfast.testing.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Compares a catalog's results, events and views with those of a reference model after each random operation and each
 * snapshot. Subclasses supply the commands and results of a specific catalog.
 */
@Randomized
public abstract class CatalogModel<
        C extends Command, K extends ResourceName<K>, D extends Record & CatalogMachine.Definition> {

    private static final int MOVES = 200;
    private static final Seeds SEEDS = Seeds.count(50).thorough(300).soak(50_000);
    private static final List<String> NAMES = List.of("a", "a.b", "a.c", "b");

    /**
     * A definition in the reference model.
     *
     * @param fixed selects the value of an immutable setting: 0 or 1
     * @param other selects the value of a mutable setting: 1 to 3
     */
    public record Definition(String name, int fixed, int other, long birth, long version) {}

    /** The reason why a command is rejected. */
    public enum Refusal {
        UNKNOWN,
        VERSION_DIFFERS,
        FIXED
    }

    /** A random operation that is valid in any state. */
    private sealed interface Move {

        /** @param version 0 for any, 1 for none, 2 for the current one, 3 for one that never existed */
        record Put(String name, int fixed, int other, int version) implements Move {}

        record Remove(String name, int version) implements Move {}

        record Reload() implements Move {}
    }

    protected abstract CatalogMachine<C, K, D> newMachine();

    protected abstract K name(String name);

    protected abstract D row(Definition definition);

    /** The command that creates this definition, ignoring its versions. */
    protected abstract C define(Definition definition, long ifVersion);

    protected abstract C delete(K name, long ifVersion);

    protected abstract Result refused(Refusal refusal);

    protected abstract Result defined(Definition definition, boolean created);

    protected abstract Event definedEvent(Definition definition, boolean created);

    protected abstract Result deleted(Definition definition);

    protected abstract Event deletedEvent(Definition definition);

    private final class Run {
        private final TreeMap<String, Definition> naive = new TreeMap<>();
        private CatalogMachine<C, K, D> machine = newMachine();
        private long sequence;
        private long changed;

        private void play(Move move) {
            var at = new Stamp(++sequence, 0);
            switch (move) {
                case Move.Put(var name, int fixed, int other, int choice) -> {
                    long ifVersion = version(name, choice);
                    var wanted = new Definition(name, fixed, other, sequence, sequence);
                    same(machine.apply(at, define(wanted, ifVersion)), put(wanted, ifVersion));
                }
                case Move.Remove(var name, int choice) -> {
                    long ifVersion = version(name, choice);
                    same(machine.apply(at, delete(name(name), ifVersion)), remove(name, ifVersion));
                }
                case Move.Reload _ -> reload();
            }
            compareViews();
        }

        private long version(String name, int choice) {
            var old = naive.get(name);
            return switch (choice) {
                case 0 -> Command.ANY_VERSION;
                case 1 -> Command.NO_VERSION;
                case 2 -> old == null ? Command.ANY_VERSION : old.version();
                default -> sequence + 1_000;
            };
        }

        private CommandOutcome<?> put(Definition wanted, long ifVersion) {
            var old = naive.get(wanted.name());
            if (ifVersion != Command.ANY_VERSION && ifVersion != (old == null ? Command.NO_VERSION : old.version())) {
                return CommandOutcome.of(refused(Refusal.VERSION_DIFFERS));
            }
            if (old != null && old.fixed() != wanted.fixed()) {
                return CommandOutcome.of(refused(Refusal.FIXED));
            }
            if (old != null && old.other() == wanted.other()) {
                return CommandOutcome.of(defined(old, false));
            }
            var next = old == null
                    ? wanted
                    : new Definition(old.name(), wanted.fixed(), wanted.other(), old.birth(), sequence);
            naive.put(next.name(), next);
            changed = sequence;
            return CommandOutcome.of(defined(next, old == null), definedEvent(next, old == null));
        }

        private CommandOutcome<?> remove(String name, long ifVersion) {
            var old = naive.get(name);
            if (old == null) {
                return CommandOutcome.of(refused(Refusal.UNKNOWN));
            }
            if (ifVersion != Command.ANY_VERSION && ifVersion != old.version()) {
                return CommandOutcome.of(refused(Refusal.VERSION_DIFFERS));
            }
            naive.remove(name);
            changed = sequence;
            return CommandOutcome.of(deleted(old), deletedEvent(old));
        }

        private static void same(CommandOutcome<?> actual, CommandOutcome<?> expected) {
            assertThat(actual.result()).isEqualTo(expected.result());
            assertThat(actual.events()).isEqualTo(expected.events());
        }

        private void compareViews() {
            assertThat(machine.list("", null, 10)).isEqualTo(rows("", "", 10));
            assertThat(machine.list("a.", null, 10)).isEqualTo(rows("a.", "", 10));
            assertThat(machine.list("a", name("a"), 1)).isEqualTo(rows("a", "a", 1));
            NAMES.forEach(name -> assertThat(machine.find(name(name))).isEqualTo(find(name)));
            assertThat(machine.count()).isEqualTo(naive.size());
            assertThat(machine.changed()).isEqualTo(changed);
        }

        private @Nullable D find(String name) {
            var definition = naive.get(name);
            return definition == null ? null : row(definition);
        }

        private List<D> rows(String prefix, String after, int limit) {
            return naive.values().stream()
                    .filter(each ->
                            each.name().startsWith(prefix) && each.name().compareTo(after) > 0)
                    .limit(limit)
                    .map(CatalogModel.this::row)
                    .toList();
        }

        private void reload() {
            var rows = new Rows();
            machine.save(rows);
            machine = newMachine();
            machine.load(rows.source(), 1);
            var again = new Rows();
            machine.save(again);
            assertThat(again).isEqualTo(rows);
        }
    }

    @Test
    void theMachineAgreesWithTheReferenceModel() {
        SEEDS.forEach(
                seed -> CommandShrinker.run(draw(new SeededRandom(seed)), moves -> moves.forEach(new Run()::play)));
    }

    private static List<Move> draw(SeededRandom seededRandom) {
        var moves = new ArrayList<Move>();
        for (int i = 0; i < MOVES; i++) {
            int dice = seededRandom.below(100);
            var name = seededRandom.pick(NAMES);
            int version = seededRandom.percent(60) ? 0 : 1 + seededRandom.below(3);
            if (dice < 70) {
                moves.add(new Move.Put(name, seededRandom.percent(90) ? 0 : 1, 1 + seededRandom.below(3), version));
            } else if (dice < 95) {
                moves.add(new Move.Remove(name, version));
            } else {
                moves.add(new Move.Reload());
            }
        }
        return moves;
    }
}
