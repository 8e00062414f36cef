package io.holdfast.life;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.life.Action.Kind;
import io.holdfast.testing.Randomized;
import io.holdfast.testing.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

@Randomized
class ActionGeneratorTest {

    private static final Seeds SEEDS = Seeds.count(100);
    private static final Set<Kind> DAMAGE = Set.of(Kind.REPLACE_DISK, Kind.ROLL_BACK, Kind.ALTER_LOG);

    @Test
    void seedAndPrintedListEachReproduceTheActions() {
        SEEDS.forEach(seed -> {
            var actions = ActionGenerator.generate(seed, 30);

            assertThat(ActionGenerator.generate(seed, 40).subList(0, 32)).isEqualTo(actions);
            assertThat(Action.parse(Action.format(actions))).isEqualTo(actions);
        });
    }

    @Test
    void diskIsDamagedOnlyWhileAllOtherReplicasAreIntact() {
        SEEDS.forEach(seed -> {
            var model = new ClusterModel();
            for (var action : ActionGenerator.generate(seed, 100)) {
                model.apply(action);

                assertThat(model.nodes()).hasSizeLessThanOrEqualTo(ActionGenerator.NODES_MAX);
                assertThat(model.faults.keySet()).isSubsetOf(model.nodes());
                if (!Collections.disjoint(model.faults.values(), DAMAGE)) {
                    assertThat(model.storageNodes())
                            .hasSizeGreaterThanOrEqualTo(3)
                            .filteredOn(model.faults::containsKey)
                            .hasSize(1);
                }
            }
        });
    }

    @Test
    void blockedLinksLeaveTheOtherNodesIntact() {
        SEEDS.forEach(seed -> {
            var model = new ClusterModel();
            for (var action : ActionGenerator.generate(seed, 100)) {
                model.apply(action);

                if (!model.nodes(model::hasBlockedLinks).isEmpty()) {
                    assertThat(model.faults).hasSize(1);
                }
            }
        });
    }

    @Test
    void livenessModeReplacesANodeThatIsNeverRepaired() {
        SEEDS.forEach(seed -> {
            var actions = ActionGenerator.generateForLiveness(seed, 30);
            var model = new ClusterModel();
            String abandoned = null;
            int size = 0;
            for (var action : actions) {
                if (abandoned != null && action.kind() != Kind.HEAL) {
                    assertThat(action.kind()).isIn(Kind.ADD, Kind.REMOVE);
                    assertThat(model.faults.keySet())
                            .isEqualTo(model.members.containsKey(abandoned) ? Set.of(abandoned) : Set.of());
                    assertThat(model.storageNodes()).hasSizeBetween(3, ActionGenerator.NODES_MAX);
                }
                model.apply(action);
                if (action.kind() == Kind.ABANDON) {
                    abandoned = action.target();
                    size = model.storageNodes().size();
                }
            }

            assertThat(actions).contains(Kind.REMOVE.of(abandoned));
            assertThat(model.storageNodes()).hasSize(size).doesNotContain(abandoned);
            assertThat(Action.parse(Action.format(actions))).isEqualTo(actions);
        });
    }

    @Test
    void firstTenSeedsCoverEveryActionAndRole() {
        var actions = LongStream.rangeClosed(1, 10)
                .boxed()
                .flatMap(seed -> ActionGenerator.generate(seed, 30).stream())
                .toList();

        assertThat(actions)
                .extracting(Action::kind)
                .containsAll(EnumSet.complementOf(EnumSet.of(Kind.AWAIT_REFUSAL, Kind.WAIT, Kind.ABANDON)));
        assertThat(actions).flatExtracting(Action::arguments).contains("auto", "data", "edge");
    }

    @Test
    void regressionsAreDocumented() throws IOException {
        var page = Files.readString(Path.of("docs", "internals", "fault-tests.md"));

        assertThat(Regression.values())
                .allMatch(one -> page.contains("`" + one + "`")
                        && !Action.parse(one.actions).isEmpty());
    }

    @Test
    void malformedActionIsRejected() {
        for (var text : List.of("explode", "kill", "heal:n1", "add:n2:voter")) {
            assertThatThrownBy(() -> Action.parse("found:1," + text))
                    .hasMessageContaining("'" + text + "' is not an action");
        }
    }
}
