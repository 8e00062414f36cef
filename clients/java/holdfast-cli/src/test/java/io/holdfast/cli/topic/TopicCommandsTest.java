package io.holdfast.cli.topic;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.CommandTest;
import io.holdfast.cli.RecordingServer.Request;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the commands for topics. */
class TopicCommandsTest extends CommandTest {

    private static final String PUBLICATION = """
            {"messages":[{"receipt":"r","body":"bmV3cw==","attributes":{"subject":"a.b"}}]}""";

    @Test
    void topicsAreListedWithAKeyForQueuesOnly() {
        node.answers(403, "{}").answers(200, "{\"queues\":[{\"topic\":\"t\"},{\"queue\":\"q\"},{\"topic\":\"t\"}]}");

        assertThat(run("topic list")).isEqualTo(new Outcome(0, "t\n"));
    }

    @Test
    void droppedPublicationHasAWarningUnlessItIsOptional() {
        var dropped = "{\"queues\":0,\"duplicates\":0,\"skipped\":0}";
        node.answers(200, dropped).answers(200, dropped);

        assertThat(run("topic publish t x").output()).contains("was dropped");
        assertThat(run("topic publish t --optional x").output())
                .isEqualTo("Published to 0 queue(s); 0 duplicate(s), 0 skipped.\n");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "topic listen t | news",
                "topic listen t -o table | [a.b] news",
                "topic listen t -o json | " + PUBLICATION
            })
    void listenerPrintsPublicationsUntilItsSubscriptionIsLost(String command, String line) {
        node.answers(201, "{\"session\":\"5e55\"}")
                .answers(201, "{}")
                .answers(200, PUBLICATION)
                .answers(200, "{}")
                .answers(404, "{}");

        var outcome = run(command);

        assertThat(outcome.exitCode()).isEqualTo(76);
        assertThat(outcome.output()).startsWith("Listening to t.\n" + line + "\nholdfast: the subscription has ended");
        assertThat(node.requests())
                .extracting(Request::line)
                .contains("PUT /api/v1/queues/t.tmp-5e55", "POST /api/v1/queues/t.tmp-5e55/settle")
                .endsWith("DELETE /api/v1/sessions/5e55");
    }
}
