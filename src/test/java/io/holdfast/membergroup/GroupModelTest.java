package io.holdfast.membergroup;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.core.SessionId;
import io.holdfast.core.Stamp;
import io.holdfast.membergroup.MemberGroupCommand.Join;
import io.holdfast.membergroup.MemberGroupCommand.Leave;
import io.holdfast.testing.CommandShrinker;
import io.holdfast.testing.Randomized;
import io.holdfast.testing.Rows;
import io.holdfast.testing.SeededRandom;
import io.holdfast.testing.Seeds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/**
 * Model test: the state machine agrees with a naive implementation in results, events and views, after each of many random
 * commands and after each snapshot. A failure reports its seed and a minimal sequence of commands.
 */
@Randomized
class GroupModelTest {

    private static final int MOVES = 500;
    private static final Seeds SEEDS = Seeds.count(20).thorough(200).soak(100_000);

    private static final List<MemberGroupName> GROUPS = List.of(new MemberGroupName("a"), new MemberGroupName("b"));
    private static final List<MemberName> MEMBERS =
            List.of(new MemberName("m1"), new MemberName("m2"), new MemberName("m3"));
    private static final List<SessionId> SESSIONS =
            List.of(new SessionId(0, 1), new SessionId(0, 2), new SessionId(-1, 0));

    private sealed interface Move {

        record Ask(MemberGroupCommand command) implements Move {}

        record EndSession(SessionId session) implements Move {}

        /** Saves a snapshot and loads it into a new state machine. */
        record Reload() implements Move {}
    }

    @Test
    void machineMatchesTheReferenceModel() {
        SEEDS.forEach(seed -> CommandShrinker.run(draw(new SeededRandom(seed)), moves -> new Run().play(moves)));
    }

    private static List<Move> draw(SeededRandom seededRandom) {
        var moves = new ArrayList<Move>();
        while (moves.size() < MOVES) {
            int dice = seededRandom.below(100);
            var group = seededRandom.pick(GROUPS);
            var member = seededRandom.pick(MEMBERS);
            var session = seededRandom.pick(SESSIONS);
            if (dice < 60) {
                moves.add(new Move.Ask(new Join(group, member, session, "v" + seededRandom.below(2))));
            } else if (dice < 88) {
                moves.add(new Move.Ask(new Leave(group, member, session)));
            } else {
                moves.add(dice < 97 ? new Move.EndSession(session) : new Move.Reload());
            }
        }
        return moves;
    }

    private static final class Run {

        private final NaiveMemberGroups naive = new NaiveMemberGroups();
        private final Map<MemberGroupName, MemberGroupView> before = new HashMap<>();
        private MemberGroupMachine machine = new MemberGroupMachine();
        private long sequence;

        void play(List<Move> moves) {
            moves.forEach(move -> {
                switch (move) {
                    case Move.Ask(var command) -> {
                        var at = next();
                        same(naive.apply(at, command), machine.apply(at, command), command);
                    }
                    case Move.EndSession(var session) -> {
                        var at = next();
                        same(naive.sessionEnded(at, session), machine.sessionEnded(at, session), session);
                    }
                    case Move.Reload _ -> reload();
                }
                compare();
            });
            reload();
        }

        private Stamp next() {
            return new Stamp(++sequence, sequence * 10);
        }

        private void reload() {
            var rows = new Rows();
            machine.save(rows);
            machine = new MemberGroupMachine();
            machine.load(rows.source(), MemberGroupPrimitive.GROUPS.snapshotVersion());
            var again = new Rows();
            machine.save(again);
            same(rows, again, "rows");
        }

        private void compare() {
            var queries = machine.queries();
            for (var group : GROUPS) {
                var view = queries.inspect(group, 0, 100);
                same(naive.inspect(group, 0, 100), view, group);
                long after =
                        view.members().isEmpty() ? 0 : view.members().getFirst().joined();
                same(naive.inspect(group, after, 1), queries.inspect(group, after, 1), group);
                check(view);
            }
            for (var session : SESSIONS) {
                same(naive.of(session), queries.of(session), session);
                same(!naive.of(session).isEmpty(), machine.uses(session), session);
            }
            same(naive.memberCount(), machine.memberCount(), "members");
            same(naive.groupCount(), (long) machine.groupCount(), "groups");
        }

        private void check(MemberGroupView view) {
            var earlier = before.put(view.group(), view);
            long last = 0;
            for (var member : view.members()) {
                claim(member.joined() > last, "INV-2: out of order", view);
                claim(machine.uses(member.session()), "INV-1: a member without its session", view);
                last = member.joined();
            }
            if (earlier != null) {
                boolean changed = !earlier.members().equals(view.members());
                claim(
                        changed ? view.version() > earlier.version() : view.version() == earlier.version(),
                        "INV-3: version and change differ",
                        view);
            }
        }

        private static void claim(boolean holds, String what, MemberGroupView view) {
            if (!holds) {
                throw new AssertionError(what + ": " + view);
            }
        }

        private static void same(Object expected, Object actual, Object what) {
            if (!Objects.equals(expected, actual)) {
                assertThat(actual).as("%s", what).isEqualTo(expected);
            }
        }
    }
}
