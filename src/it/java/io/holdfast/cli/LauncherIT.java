package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.fixture.Lane;
import io.holdfast.fixture.Launcher;
import io.holdfast.testing.Eventually;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs the launcher's commands on a real cluster, in the order in which a new user would try them. */
@DisabledOnOs(OS.WINDOWS)
@Tag(Lane.DELIVERY)
class LauncherIT {

    private static final Duration SHORT = Duration.ofSeconds(30);
    private static final Duration LONG = Duration.ofMinutes(6);

    @TempDir
    private Path home;

    private Launcher launcher;

    @BeforeEach
    void copy() throws IOException {
        launcher = new Launcher(home);
        launcher.takePackagedJar();
        launcher.useLongTimeouts();
    }

    @AfterEach
    void down() {
        launcher.run(LONG, "down");
    }

    @Test
    void clusterStartsAndRecoversFromNodeFailures() {
        String up = succeeded(launcher.run(LONG, "up"));
        assertThat(up).contains("Started n1 n2 n3", "Holdfast is up.", "3 of 3 nodes up");
        awaitHealthyStatus();

        runSuggestedCommands(up);
        aLockIsHeldWhileACommandRuns();

        assertThat(succeeded(launcher.run(SHORT, "up"))).startsWith("It is already up.");
        assertThat(launcher.run(SHORT, "up", "--nodes", "5").output()).contains("was created with 3 node(s)");
        assertThat(launcher.run(SHORT, "wipe", "n2").output()).contains("n2 is running: first run ./holdfast stop n2");

        assertThat(succeeded(launcher.run(SHORT, "kill", "n2"))).startsWith("Killed n2 (process ");
        assertThat(launcher.run(SHORT, "kill", "n2").exitCode()).isEqualTo(1);
        assertThat(succeeded(launcher.run(SHORT, "wipe", "n2"))).startsWith("Deleted the data of n2.");
        assertThat(launcher.run(SHORT, "wipe", "2").output()).contains("n2 has no data.");
        assertThat(succeeded(launcher.run(LONG, "start", "n2"))).contains("Started n2; it has caught up.");
        awaitHealthyStatus();

        assertThat(succeeded(launcher.run(LONG, "stop", "n3"))).startsWith("Stopped n3.");
        assertThat(succeeded(launcher.run(LONG, "stop", "n1"))).startsWith("Stopped n1.");
        var alone = launcher.run(SHORT, "status");
        assertThat(alone.exitCode()).isEqualTo(1);
        assertThat(alone.output()).containsPattern("n1 +stopped").contains("1 of 3 nodes up: no majority");
        assertThat(succeeded(launcher.run(LONG, "up"))).contains("Started n1 n3", "3 of 3 nodes up");
        assertThat(succeeded(launcher.run(SHORT, "logs", "n1"))).contains("start of n1");

        assertThat(launcher.run(SHORT, "clean").output()).contains("nodes are running");
        assertThat(succeeded(launcher.run(LONG, "down"))).contains("All nodes are down");
        assertThat(succeeded(launcher.run(SHORT, "down"))).contains("Nothing is running");
        succeeded(launcher.run(SHORT, "clean"));
        assertThat(home.resolve(".holdfast")).doesNotExist();
    }

    /** {@code status} reports no leader if the leader takes over two seconds to respond, as a cold JVM may. */
    private void awaitHealthyStatus() {
        Eventually.until(
                () -> {
                    var status = launcher.run(SHORT, "status");
                    return status.exitCode() == 0 && status.output().contains("leads; 3 of 3 nodes up");
                },
                () -> launcher.run(SHORT, "status").output());
    }

    /** Runs the shell commands that {@code up} prints. */
    private void runSuggestedCommands(String up) {
        var suggested = up.lines().filter(line -> line.startsWith("  curl ")).toList();

        assertThat(suggested).hasSize(3);
        assertThat(launcher.shell(SHORT, suggested.get(0)).output()).contains("\"HELD\"", "alice");
        assertThat(launcher.shell(SHORT, suggested.get(1)).output()).contains("lock-held", "alice");
        assertThat(launcher.shell(SHORT, suggested.get(2)).output()).contains("\"HELD\"", "alice");
    }

    private void aLockIsHeldWhileACommandRuns() {
        var seen = launcher.run(
                SHORT, "lock", "job", "--", "bash", "-c", "echo token=$HOLDFAST_TOKEN $HOLDFAST_LOCK; exit 3");
        assertThat(seen.exitCode()).as(seen.output()).isEqualTo(3);
        assertThat(seen.output()).containsPattern("token=[0-9]+ job");

        var nested = launcher.run(
                SHORT,
                "lock",
                "job",
                "--owner",
                "first",
                "--",
                "./holdfast",
                "lock",
                "job",
                "--",
                "echo",
                "not",
                "here");
        assertThat(nested.exitCode()).as(nested.output()).isEqualTo(75);
        assertThat(nested.output()).contains("job is held", "first").doesNotContain("not here");

        // The holder exits once there is a waiter, and cat exits once the waiter has exited too.
        var waits = launcher.shell(SHORT, """
                ./holdfast lock job -- bash -c './holdfast lock job --owner next --wait 1m -- echo then &
                  until ./holdfast why job | grep "next waits"; do sleep 0.2; done; echo now' | cat""");
        assertThat(waits.output().lines()).containsSubsequence("now", "then");
        var free = succeeded(launcher.run(SHORT, "lock", "job", "--wait", "20s", "--", "echo", "free"));
        assertThat(free).contains("free");

        // The session ends while the command runs: the command and its child processes are terminated.
        var lost = launcher.run(
                SHORT,
                "lock",
                "job",
                "--ttl",
                "10s",
                "--",
                "bash",
                "-c",
                "curl -sL -X DELETE -o /dev/null http://127.0.0.1:" + launcher.httpPort(1)
                        + "/api/v1/sessions/$HOLDFAST_SESSION; sleep 60 | sleep 60; echo too late");
        assertThat(lost.exitCode()).as(lost.output()).isEqualTo(76);
        assertThat(lost.output()).contains("the lock was lost").doesNotContain("too late");

        // An operator force-releases the lock: the command is terminated although the session is still alive.
        var take = "curl -sL -o /dev/null -H Content-Type:application/json -d '{\"reason\":\"test\"}' http://127.0.0.1:"
                + launcher.httpPort(1) + "/api/v1/locks/job/force-release; ";
        var taken = launcher.run(
                SHORT, "lock", "job", "--ttl", "10s", "--", "bash", "-c", take + "sleep 60 | sleep 60; echo too late");
        assertThat(taken.exitCode()).as(taken.output()).isEqualTo(76);
        assertThat(taken.output()).contains("the lock was lost").doesNotContain("too late");
        var finished = launcher.run(
                SHORT, "lock", "job", "--ttl", "5m", "--", "bash", "-c", "trap '' TERM; " + take + "echo done");
        assertThat(finished.exitCode()).isEqualTo(76);
        assertThat(finished.output()).contains("done", "the lock was lost while the command ran");

        assertThat(launcher.run(SHORT, "lock", "job").output()).contains("missing command");
        assertThat(launcher.run(SHORT, "lock", "job", "--ttl", "1s", "--", "true")
                        .exitCode())
                .isEqualTo(2);
    }

    private static String succeeded(Launcher.Outcome outcome) {
        assertThat(outcome.exitCode()).as(outcome.output()).isZero();
        return outcome.output();
    }
}
