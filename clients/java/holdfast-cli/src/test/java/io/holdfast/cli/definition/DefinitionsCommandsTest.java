package io.holdfast.cli.definition;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.CommandTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the export and the application of definitions files. */
class DefinitionsCommandsTest extends CommandTest {

    private static final String PLAN = """
            {"changes":[{"action":"CREATE","kind":"queue","name":"a","settings":{}},
                        {"action":"UPDATE","kind":"cache","name":"b","version":"7","settings":{}},
                        {"action":"CREATE","kind":"cache","name":"c","settings":{}}]}""";

    @Test
    void applyStopsAtAConcurrentChange() {
        node.answers(200, PLAN).answers(201, "{}").answers(412, "{}");

        var applied = run("definitions apply - --yes");

        assertThat(applied.exitCode()).isOne();
        assertThat(applied.output()).contains("stopped at the cache b, after 1 of 3 changes");
        assertThat(node.requests())
                .extracting(request -> request.header("If-none-match") + request.header("If-match"))
                .containsExactly("", "*", "\"7\"");
    }

    @ParameterizedTest
    @CsvSource({"definitions apply - --dry-run, 0", "definitions apply -, 2"})
    void dryRunOrUnconfirmedUpdateChangesNothing(String command, int exitCode) {
        node.answers(200, PLAN);

        var outcome = run(command);

        assertThat(outcome.exitCode()).isEqualTo(exitCode);
        assertThat(outcome.output()).startsWith("create queue a\nupdate cache b\ncreate cache c\n");
        assertThat(node.requests()).hasSize(1);
    }

    @Test
    void exportIsIndentedAndKeepsItsDigits() {
        node.answers(200, "{\"queues\":{\"ü\":{\"match\":[\"a\",10.10]}},\"caches\":{}}");

        assertThat(run("definitions export").output()).isEqualTo("""
                {
                  "queues": {
                    "ü": {
                      "match": [
                        "a",
                        10.10
                      ]
                    }
                  },
                  "caches": {}
                }
                """);
    }
}
