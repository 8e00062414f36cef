package io.holdfast.cli.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.CommandTest;
import io.holdfast.cli.RecordingServer;
import io.holdfast.cli.RecordingServer.Request;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the commands for locks up to the start of a command, which needs a process of its own. */
class LockCommandsTest extends CommandTest {

    @Test
    void unlockSendsTheReasonUnchanged() {
        node.answers(200, "{\"holders\":1}");

        run("unlock 'a/b $(id)' --force --reason '50% \"stuck\"\n$(id)'");

        assertThat(node.requests()).singleElement().satisfies(request -> {
            assertThat(request.line()).isEqualTo("POST /api/v1/locks/a%2Fb%20%24%28id%29/force-release");
            assertThat(request.body()).startsWith("{\"reason\":\"50% \\\"stuck\\\"\\n$(id)\",\"by\":\"");
        });
    }

    /** The start of the command becomes the lock's comment, and must not end in a partial character. */
    @Test
    void longCommandIsTruncatedInTheLockComment() {
        openSession().answersAt("acquire", 403, "{}");

        run("lock", "job", "--", "true", "a\n" + "ü".repeat(300));

        assertThat(acquisitions().getFirst().body()).containsPattern("\"comment\":\"true a ü{90,100}\"");
    }

    @ParameterizedTest
    @CsvSource({"409, wait-timeout, 75", "409, lock-held, 75", "409, deadlock, 75", "403, forbidden, 77"})
    void refusalDeterminesTheExitCode(int status, String code, int exitCode) {
        openSession().answersAt("acquire", status, "{\"code\":\"%s\",\"detail\":\"not now\"}".formatted(code));

        var refused = run("lock job -- echo running");

        assertThat(refused.exitCode()).as(refused.output()).isEqualTo(exitCode);
        assertThat(refused.output()).doesNotContain("running");
    }

    @Test
    void longWaitIsDividedIntoSeveralRequests() {
        openSession().answersAt("acquire", 409, "{\"code\":\"wait-timeout\"}").answersAt("acquire", 403, "{}");

        run("lock job --wait 25m -- true");

        assertThat(acquisitions()).hasSize(2).allMatch(request -> request.body().contains("\"wait\":\"600000ms\""));
    }

    private RecordingServer openSession() {
        return node.answers(201, "{\"session\":\"5e55\",\"ttlMillis\":30000,\"featureLevel\":11}");
    }

    private List<Request> acquisitions() {
        return node.requests().stream()
                .filter(request -> request.target().contains("acquire"))
                .toList();
    }
}
