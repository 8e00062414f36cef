package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.fixture.Launcher;
import io.holdfast.fixture.RecordingServer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** {@code holdfast lock} reports a lost lock, no matter how quickly the command exits. */
@DisabledOnOs(OS.WINDOWS)
class LauncherLostLockTest {

    private static final int LOST = 76;

    /** Simulates the sender of SIGTERM being descheduled right after it sends the signal. */
    private static final String SLOW_KILL =
            "kill() { builtin kill \"$@\" || return; [ \"$1\" != -TERM ] || sleep 0.5; }; export -f kill; ";

    @TempDir
    private Path home;

    @Test
    void lockLossIsReportedEvenIfTheCommandExitsImmediately() throws IOException {
        assertLost(SLOW_KILL + "./holdfast lock job --ttl 10s -- sleep 60", "session could not be renewed");
    }

    @Test
    void lockLossIsReportedIfTheSessionEndedAfterItsLastKeepalive() throws IOException {
        assertLost("./holdfast lock job -- true", "the lock was lost while the command ran");
    }

    /** The session ends right after the lock was granted. */
    private void assertLost(String line, String message) throws IOException {
        try (var node = new RecordingServer()) {
            node.answers(201, "{\"session\":\"s\"}")
                    .answers(200, "{\"token\":\"7\"}")
                    .answers(410, "{\"code\":\"session-gone\"}")
                    .answers(410, "{\"code\":\"session-gone\"}");
            var launcher = new Launcher(home);
            launcher.set("HOLDFAST_URL", node.url());

            var lost = launcher.shell(Duration.ofSeconds(50), line);

            assertThat(lost.exitCode()).as(lost.output()).isEqualTo(LOST);
            assertThat(lost.output()).contains(message);
        }
    }
}
