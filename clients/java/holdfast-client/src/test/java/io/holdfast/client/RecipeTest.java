package io.holdfast.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.client.FakeNode.Answer;
import io.holdfast.client.FakeNode.Call;
import java.util.HashSet;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the error handling of the recipes. {@link ClusterTest} runs them against real nodes. */
class RecipeTest {

    @ParameterizedTest
    @EnumSource
    void recipeRetriesEachChangeWithTheSameKey(Recipe recipe) throws Exception {
        assumeTrue(recipe.isRunnable(), "the interpreter is not installed");
        try (var node = new FakeNode()) {
            node.on("POST /api/v1/sessions", Answer.NONE);
            node.on("/acquire", Answer.problem(503, "no-leader"));
            node.on("/release", Answer.problem(504, "outcome-unknown"));
            try (var run = recipe.start("reports/daily", 1, node.address())) {
                assertEquals(0, run.end(), run.text());
            }
            var keys = new HashSet<String>();
            for (var change :
                    List.of("POST /api/v1/sessions", "/reports%2Fdaily/acquire", "/reports%2Fdaily/release")) {
                var calls = node.calls(change);
                assertTrue(calls.size() >= 2, change);
                assertEquals(1, node.distinctKeys(change), change);
                assertTrue(keys.add(key(calls.get(0))), change);
            }
        }
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void shellRecipeRetriesFailedKeepalives() throws Exception {
        assumeTrue(Recipe.SHELL.isRunnable(), "the interpreter is not installed");
        try (var node = new FakeNode()) {
            node.on("/keepalive", Answer.problem(503, "no-leader"), Answer.NONE);
            try (var run = Recipe.SHELL.start("demo", 100, node.address())) {
                run.await(() -> node.calls("/keepalive").size() >= 4);
            }
        }
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void shellRecipeDoesNotReportEndingItsSessionAsALoss() throws Exception {
        assumeTrue(Recipe.SHELL.isRunnable(), "the interpreter is not installed");
        try (var node = new FakeNode()) {
            node.on("DELETE /api/v1/sessions/s1", call -> {
                node.on("/keepalive", keepalive -> Answer.problem(410, "session-gone"));
                if (node.calls("DELETE /api/v1/sessions/s1").size() == 1) {
                    Waits.sleep(4_500); // until a keepalive is due
                }
                return null;
            });
            try (var run = Recipe.SHELL.start("demo", 0, node.address())) {
                assertEquals(0, run.end(), run.text());
            }
        }
    }

    private static String key(Call call) {
        return call.header("Idempotency-Key");
    }

    @ParameterizedTest
    @EnumSource
    void recipeExitsWithTheDetailOfARejection(Recipe recipe) throws Exception {
        assumeTrue(recipe.isRunnable(), "the interpreter is not installed");
        try (var node = new FakeNode()) {
            node.on("/acquire", call -> Answer.problem(409, "wait-timeout"));
            try (var run = recipe.start("demo", 1, node.address())) {
                assertTrue(run.end() != 0);
                assertTrue(run.text().contains("the detail of wait-timeout"), run.text());
            }
            assertEquals(1, node.calls("/acquire").size());
        }
    }
}
