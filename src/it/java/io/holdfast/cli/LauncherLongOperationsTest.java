package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.fixture.Launcher;
import io.holdfast.fixture.Launcher.Outcome;
import io.holdfast.fixture.RecordingServer;
import io.holdfast.fixture.RecordingServer.Request;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the launcher completes operations that take several requests. */
@DisabledOnOs(OS.WINDOWS)
class LauncherLongOperationsTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final RecordingServer node = new RecordingServer();
    private final Launcher launcher;

    LauncherLongOperationsTest(@TempDir Path home) throws IOException {
        launcher = new Launcher(home);
    }

    @BeforeEach
    void ask() {
        launcher.set("HOLDFAST_URL", node.url());
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void restoreIsPolledUntilItCompletes() {
        node.answers(202, "{\"node\":\"n1\"}")
                .answers(200, "{\"node\":\"n1\",\"restore\":{\"done\":false,\"messages\":3,\"failure\":\"\"}}")
                .answers(200, """
                        {"node":"n1","state":"keeping","restore":
                         {"done":true,"queues":2,"messages":7,"refused":0,"expired":1,"failure":""}}""")
                .answers(202, "{\"node\":\"n1\"}")
                .answers(200, "{\"node\":\"n1\",\"restore\":{\"done\":true,\"failure\":\"Redis said \\\"no\\\"\"}}");

        assertThat(run("restore").output())
                .isEqualTo("3 messages restored so far\nRestored 2 queues with 7 messages; refused 0, expired 1.\n");
        assertThat(run("restore").output()).contains("was interrupted: Redis said \"no\"; run it again");
    }

    @Test
    void restoreOfAnIncompleteMirrorFailsAndNamesWhatIsMissing() {
        node.answers(202, "{\"node\":\"n1\"}").answers(200, """
                {"node":"n1","restore":{"done":true,"queues":1,"messages":7,"refused":0,"expired":0,"failure":"",
                 "missing":["1 of 2 queues","messages of jobs (shard 0)"]}}""");

        var result = run("restore");

        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.output()).contains("runs without 1 of 2 queues, messages of jobs (shard 0)");
    }

    @Test
    void purgeContinuesWhereThePreviousRequestStopped() {
        node.answers(200, "{\"queue\":\"jobs\",\"purged\":5,\"more\":true,\"upTo\":[\"0-1f\",\"2-a\"]}")
                .answers(200, "{\"queue\":\"jobs\",\"purged\":0,\"more\":true,\"upTo\":[\"2-3\"]}")
                .answers(200, "{\"queue\":\"jobs\",\"purged\":1,\"more\":false}")
                .answers(200, "{\"queue\":\"jobs\",\"purged\":1,\"more\":true,\"upTo\":[\"0-1\"]}")
                .answers(200, "{\"queue\":\"jobs\",\"purged\":1,\"more\":false}");

        assertThat(run("queue", "purge", "jobs", "dead").output()).isEqualTo("Forgot 6 messages of jobs.\n");
        assertThat(run("queue", "purge", "jobs").output()).isEqualTo("Forgot 2 messages of jobs.\n");
        assertThat(node.requests())
                .extracting(Request::body)
                .containsExactly(
                        "{\"states\":[\"dead\"]}",
                        "{\"states\":[\"dead\"],\"upTo\":[\"0-1f\",\"2-a\"]}",
                        "{\"states\":[\"dead\"],\"upTo\":[\"2-3\"]}",
                        "{}",
                        "{\"upTo\":[\"0-1\"]}");
    }

    private Outcome run(String... arguments) {
        return launcher.run(TIMEOUT, arguments);
    }
}
