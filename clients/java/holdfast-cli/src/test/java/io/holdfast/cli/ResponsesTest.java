package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what all commands do with responses and failures. */
class ResponsesTest extends CommandTest {

    @ParameterizedTest
    @ValueSource(strings = {"queue list", "queue stats jobs", "locks", "who job", "status", "keys list"})
    void jsonOutputPrintsTheResponseUnchanged(String command) {
        var answer = "{ \"leader\":\"n1\",\"waiters\" : [],\n\t\"x\":\"\\u00fc ü %s\\n\", \"n\":1e400}\n\n";
        node.answers(200, answer).answers(200, answer);

        assertThat(run(command + " -o json")).isEqualTo(new Outcome(0, answer));
        assertThat(run("-o json " + command)).isEqualTo(new Outcome(0, answer));
    }

    @ParameterizedTest
    @CsvSource({"401, 77", "403, 77", "404, 1", "409, 1"})
    void errorStatusDeterminesTheExitCode(int status, int exitCode) {
        node.answers(status, "{\"detail\":\"no\"}").answers(status, "{\"detail\":\"no\"}");

        assertThat(run("queue stats jobs")).isEqualTo(new Outcome(exitCode, "holdfast: no\n"));
        assertThat(run("lock job -- echo running").exitCode()).isEqualTo(exitCode);
    }

    @Test
    void problemDetailIsPrintedInFull() {
        node.answers(409, """
                {"held":{"detail":"another"},"detail":"\\"job\\" is held by \\\\ and M\\u00fcller \\ud83d\\ude00", "code":"x",
                 "list":[{"detail":"a third"}]}""");

        assertThat(run("queue", "stats", "jobs").output()).isEqualTo("holdfast: \"job\" is held by \\ and Müller 😀\n");
    }

    @Test
    void nonProblemErrorIsReportedWithItsStatus() {
        node.answers(404, "<html>not here</html>");

        assertThat(run("queue", "stats", "jobs").output()).isEqualTo("holdfast: the response was HTTP 404\n");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            queue-unknown   | reworded | reworded; see holdfast queue list, or holdfast queue create
            cache-unknown   | no a;b; create it with PUT | no a;b; see holdfast cache list, or holdfast cache create
            version-differs | reworded | reworded; run the command again
            version-differs | a does not have the required version; read | a was changed by another client; run the command again
            too-few-voters  | add a node, or send force=true | add a node, or add --force
            bad-request     | do not send force=true | do not send force=true
            """)
    void adviceIsSelectedByProblemCode(String code, String detail, String expected) {
        node.answers(409, "{\"code\":\"%s\",\"detail\":\"%s\",\"left\":2}".formatted(code, detail));

        assertThat(run("status")).isEqualTo(new Outcome(1, "holdfast: " + expected + "\n"));
    }

    @Test
    void forceIsNotSuggestedForTheLastNode() {
        node.answers(409, "{\"code\":\"too-few-voters\",\"detail\":\"n1 is the last node\",\"left\":0}");

        assertThat(run("node remove n1 --yes").output()).endsWith("n1 is the last node\n");
    }

    @Test
    void failedListPrintsNoHeading() {
        node.answers(403, "{\"detail\":\"no\"}");

        assertThat(run("locks")).isEqualTo(new Outcome(77, "holdfast: no\n"));
    }

    @Test
    void longNameDoesNotWidenOtherRows() {
        var name = "x".repeat(200);
        node.answers(
                200, "{\"locks\":[{\"lock\":\"a\",\"mode\":\"X\"},{\"lock\":\"%s\",\"mode\":\"S\"}]}".formatted(name));

        assertThat(run("locks").output()).endsWith("\na     X\n" + name + "  S\n");
    }

    @Test
    void laterRefusalsDoNotHideAnUnknownOutcome() {
        node.answers(504, "{\"code\":\"outcome-unknown\",\"detail\":\"the outcome is not known\"}");
        for (int retry = 0; retry < 100; retry++) {
            node.answers(503, "{\"code\":\"no-leader\",\"detail\":\"no leader; nothing was changed\"}");
        }

        var removal = run("node remove n4 --yes");

        assertThat(removal.exitCode()).isEqualTo(69);
        assertThat(removal.output())
                .contains("may still be applied")
                .doesNotContain("nothing was changed", "was not removed");
    }
}
