package io.holdfast.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.core.Command;
import io.holdfast.core.CommandOutcome;
import io.holdfast.core.FeatureBound;
import io.holdfast.core.Guard;
import io.holdfast.core.IdempotencyKey;
import io.holdfast.core.ImplicitSession;
import io.holdfast.core.InMemoryKeyValueStore;
import io.holdfast.core.KeyValueStore;
import io.holdfast.core.Machine;
import io.holdfast.core.Primitive;
import io.holdfast.core.Rejection;
import io.holdfast.core.Request;
import io.holdfast.core.Result;
import io.holdfast.core.RowSink;
import io.holdfast.core.RowSource;
import io.holdfast.core.Scope;
import io.holdfast.core.Stamp;
import io.holdfast.core.TypeTag;
import io.holdfast.session.SessionCommand.OpenSession;
import io.holdfast.session.SessionPrimitive;
import io.holdfast.testing.Randomized;
import io.holdfast.testing.Replicas;
import io.holdfast.testing.SeededRandom;
import io.holdfast.testing.Seeds;
import io.holdfast.testing.WireSnapshot;
import io.holdfast.wire.Codec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.util.ClassUtils;

/**
 * Applies random commands of every primitive to two replicas, one of which is repeatedly reloaded from its snapshot. No
 * command may throw, because that would stop every node, and the replicas must stay equal. New commands and primitives
 * are covered without a change here.
 */
@Randomized
class RandomCommandTest {

    private static final Seeds SEEDS = Seeds.count(6).thorough(200).soak(5_000);
    private static final int STEPS = 400;
    private static final List<Long> PAUSES = List.of(70_000L, 400 * 86_400_000L);
    private static final List<Primitive<?, ?>> PRIMITIVES = findPrimitives();

    /** Finds the primitives as a backup from disk does: each is a constant of a class whose name ends in Primitive. */
    private static List<Primitive<?, ?>> findPrimitives() {
        var sources = Path.of("src", "main", "java");
        try (var files = Files.walk(sources)) {
            return files.map(file -> sources.relativize(file).toString().replaceAll("[/\\\\]", "."))
                    .filter(name -> name.matches(".*\\wPrimitive\\.java"))
                    .sorted()
                    .map(name -> ClassUtils.resolveClassName(name.replaceFirst("\\.java$", ""), null))
                    .<Primitive<?, ?>>map(type -> (Primitive<?, ?>) CommandGenerator.constantOf(type))
                    .toList();
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    static List<Named<Primitive<?, ?>>> primitivesWithCommands() {
        return PRIMITIVES.stream()
                .filter(primitive -> !primitive.commands().isEmpty())
                .map(primitive -> Named.<Primitive<?, ?>>of(primitive.name(), primitive))
                .toList();
    }

    @ParameterizedTest
    @MethodSource("primitivesWithCommands")
    void noCommandThrowsAndAReloadedReplicaStaysEqual(Primitive<?, ?> primitive) {
        var runs = new HashMap<Long, Tally>();
        SEEDS.forEach(seed -> runs.put(seed, new Run(primitive, seed).execute()));

        var applied = new ArrayList<Class<?>>();
        var accepted = new ArrayList<Class<?>>();
        SEEDS.inEveryTier().forEach(seed -> {
            var tally = runs.computeIfAbsent(seed, _ -> new Run(primitive, seed).execute());
            applied.addAll(tally.applied());
            accepted.addAll(tally.accepted());
        });
        var types = primitive.commands().stream().<Class<?>>map(TypeTag::type).toList();
        assertThat(Set.copyOf(applied)).as("applied types").containsAll(types);
        assertThat(Set.copyOf(accepted)).as("accepted types").hasSizeGreaterThan(types.size() * 2 / 3);
        assertThat(accepted.size()).as("accepted commands").isGreaterThan(applied.size() / 5);
    }

    @Test
    void aCommandThatThrowsIsDetected() {
        assertThatThrownBy(() ->
                        SEEDS.inEveryTier().forEach(seed -> new Run(new FaultyPrimitive(true), seed).execute()))
                .hasCauseInstanceOf(ArithmeticException.class);
    }

    @Test
    void aFieldThatASnapshotOmitsIsDetected() {
        assertThatThrownBy(() ->
                        SEEDS.inEveryTier().forEach(seed -> new Run(new FaultyPrimitive(false), seed).execute()))
                .cause()
                .hasMessageContaining("the outcome on the reloaded replica");
    }

    /** The type of each command of a run, and of each that was not rejected. */
    private record Tally(List<Class<?>> applied, List<Class<?>> accepted) {}

    /** The commands of one primitive and one seed, in a group with all primitives of the same scope. */
    private static final class Run {

        private final List<Primitive<?, ?>> hosted = new ArrayList<>();
        private final List<Class<? extends Command>> commands = new ArrayList<>();
        private final Map<Integer, KeyValueStore> stores = new HashMap<>();
        private final SeededRandom random;
        private final CommandGenerator generator;
        private final boolean hasSessions;
        private final Codec codec;
        private final Replica original;
        private Replica reloaded;
        private long now = 1_800_000_000_000L;

        Run(Primitive<?, ?> primitive, long seed) {
            random = new SeededRandom(seed);
            generator = new CommandGenerator(random);
            PRIMITIVES.stream()
                    .filter(other -> other.scope() == primitive.scope())
                    .forEach(hosted::add);
            if (!hosted.contains(primitive)) {
                hosted.add(primitive);
            }
            hosted.remove(SessionPrimitive.SESSIONS);
            // The weights vary by seed, and favour the commands that add state.
            for (var tag : primitive.commands()) {
                int weight = random.pick(List.of(1, 3, 9))
                        * (generator.next(tag.type()).needsRoom() ? 4 : 1);
                commands.addAll(Collections.nCopies(weight, tag.type()));
            }
            hasSessions = primitive.scope() == Scope.COORDINATION;
            codec = Replicas.codec(hosted);
            original = Replicas.of(hosted);
            reloaded = emptyReplica();
        }

        /** The key-value stores outlast a reload, like the database files that accompany a snapshot. */
        private Replica emptyReplica() {
            return Replicas.of(hosted, number -> stores.computeIfAbsent(number, _ -> new InMemoryKeyValueStore()));
        }

        Tally execute() {
            var tally = new Tally(new ArrayList<>(), new ArrayList<>());
            int stepMillis = random.pick(List.of(5, 50, 500));
            for (int step = 0; step < STEPS; step++) {
                now += random.below(200) == 0 ? random.pick(PAUSES) : random.below(stepMillis);
                if (hasSessions && (step == 0 || random.percent(4))) {
                    submit(generator.unrelated(OpenSession.class), step);
                }
                var command = generator.next(random.pick(commands));
                tally.applied().add(command.getClass());
                if (submit(command, step)) {
                    tally.accepted().add(command.getClass());
                }
                if (random.percent(5)) {
                    reload();
                }
            }
            return tally;
        }

        /** Returns whether the command was accepted. */
        private boolean submit(Command command, int step) {
            EntryOutcome outcome;
            try {
                outcome = apply(new LogEntry(now, List.of(request(command, step))));
            } catch (RuntimeException | AssertionError e) {
                throw new AssertionError("step " + step + " fails with " + e + ", for " + command, e);
            }
            var result = outcome.outcomes().getFirst().result();
            if (result instanceof Rejection || result.getClass().getSimpleName().endsWith("Refused")) {
                return false;
            }
            generator.remember(command, List.of(result, outcome.events()));
            return true;
        }

        /** Some requests have an idempotency key that was used before, an implicit session or a guard. */
        private Request request(Command command, int step) {
            var key = random.percent(75)
                    ? null
                    : new IdempotencyKey(
                            random.percent(5) ? "other" : "", "k" + (random.percent(20) ? step - 1 : step));
            var session = command.session();
            var implicit = session != null && random.percent(5) ? new ImplicitSession(session, "", 5_000) : null;
            var guard = random.percent(3) ? generator.next(Guard.class) : null;
            return new Request(key, random.below(2), implicit, guard, command, FeatureBound.CURRENT, 0);
        }

        /** As in a cluster, one replica applies the proposed entry, and the other the decoded one. */
        private EntryOutcome apply(LogEntry entry) {
            var outcome = original.apply(entry);
            assertThat(reloaded.apply(codec.decode(codec.encode(entry))))
                    .as("the outcome on the reloaded replica")
                    .isEqualTo(outcome);
            assertThat(reloaded.nextDeadline()).as("the next deadline").isEqualTo(original.nextDeadline());
            return outcome;
        }

        private void reload() {
            var snapshot = WireSnapshot.of(codec, reloaded);
            assertThat(snapshot).as("the snapshot").isEqualTo(WireSnapshot.of(codec, original));
            reloaded = snapshot.restore(emptyReplica());
        }
    }

    record Divide(int divisor) implements Command {}

    record Quotient(long value) implements Result {}

    /** A primitive that either divides by zero, or omits its dividend from snapshots. */
    private static final class FaultyPrimitive extends Primitive<Divide, Machine<Divide>> {

        private final boolean dividesByZero;

        FaultyPrimitive(boolean dividesByZero) {
            super(200, "faulty", Divide.class);
            this.dividesByZero = dividesByZero;
        }

        @Override
        public Machine<Divide> newMachine(KeyValueStore store) {
            return new Machine<>() {
                private long dividend;

                @Override
                public CommandOutcome<?> apply(Stamp at, Divide command) {
                    return CommandOutcome.of(new Quotient(dividesByZero ? 1 / command.divisor() : ++dividend));
                }

                @Override
                public void save(RowSink rows) {}

                @Override
                public void load(RowSource rows, int version) {}
            };
        }

        @Override
        public List<TypeTag<Divide>> commands() {
            return List.of(new TypeTag<>(1, 1, Divide.class));
        }

        @Override
        public List<TypeTag<Result>> results() {
            return List.of(new TypeTag<>(1, 1, Quotient.class));
        }
    }
}
