package io.holdfast.life;

import static io.holdfast.harness.Progress.report;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.holdfast.testing.NeedsRedis;
import io.holdfast.testing.Seeds;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * Applies sequences of operator actions and faults to real clusters. Not part of the build: run it with {@code
 * ./holdfast prove life}. The options are described in docs/internals/fault-tests.md.
 */
@NeedsRedis
class LifeTrial {

    private static final String ACTIONS = "holdfast.life.actions";
    private static final String REGRESSIONS = "holdfast.life.regressions";
    private static final String LIVENESS = "holdfast.life.liveness";

    @TempDir
    private Path directory;

    @TestFactory
    Stream<DynamicTest> guaranteesHoldAfterEveryAction() {
        var actions = System.getProperty(ACTIONS);
        if (actions != null) {
            return Stream.of(dynamicTest("replay", () -> run("replay", Action.parse(actions))));
        }
        var names = System.getProperty(REGRESSIONS);
        if (names != null) {
            return Regression.named(names).stream()
                    .map(regression -> dynamicTest(
                            regression.toString(), () -> run(regression.toString(), Action.parse(regression.actions))));
        }
        int length = Integer.parseInt(System.getProperty("holdfast.life.length", "30"));
        return Seeds.count(Integer.parseInt(System.getProperty("holdfast.life.seeds", "1")))
                .from(Long.parseLong(System.getProperty("holdfast.life.first-seed", "1")))
                .arguments()
                .map(seed ->
                        dynamicTest(seed.getName(), () -> run(seed.getName(), generate(seed.getPayload(), length))));
    }

    private static List<Action> generate(long seed, int length) {
        boolean checksLiveness = switch (System.getProperty(LIVENESS, "even-seeds")) {
            case "true" -> true;
            case "false" -> false;
            case "even-seeds" -> seed % 2 == 0;
            case String other ->
                throw new IllegalArgumentException(
                        LIVENESS + " must be true, false or even-seeds, not '" + other + "'");
        };
        return checksLiveness
                ? ActionGenerator.generateForLiveness(seed, length)
                : ActionGenerator.generate(seed, length);
    }

    private void run(String name, List<Action> actions) {
        int begun = 0;
        try (var life = new ClusterLife(Files.createTempDirectory(directory, "life"), actions)) {
            for (var action : actions) {
                report("%s, %d of %d: %s".formatted(name, ++begun, actions.size(), action));
                life.apply(action);
            }
            report(name + " passed: " + life.conclude());
        } catch (Exception | AssertionError e) {
            var failure = "%s fails; replay it with -D%s=%s"
                    .formatted(name, ACTIONS, Action.format(actions.subList(0, begun)));
            report(failure + "\n" + e);
            throw new AssertionError(failure, e);
        }
    }
}
