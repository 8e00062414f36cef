package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.fixture.Lane;
import io.holdfast.fixture.Launcher.Outcome;
import io.holdfast.fixture.SharedCluster;
import java.time.Duration;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a command under {@code holdfast lock} has its surroundings, and does not outlive the lock. */
@EnabledOnOs(OS.LINUX)
@Order(SharedCluster.LAST)
@Tag(Lane.INTERFACES)
class LockCommandIT {

    /** Each test's command writes the ids of its processes to a file. */
    private static final String FUNCTIONS = """
            started() { until [ "$(cat "$1" 2>/dev/null | wc -l)" -ge "$2" ]; do sleep 0.1; done; }
            runs() { grep -qs '^State:.[^Z]' "/proc/$1/status"; }
            ended() { for pid in $(cat "$1"); do while runs "$pid"; do sleep 0.1; done; done; echo ended; }
            """;

    @Test
    void commandGetsItsArgumentsInputAndLocaleInCron() {
        assertThat(run("""
                name=$'a/b 50% "q" {x,y} \\303\\274?&#'
                echo input | env -u LANG -u LC_ALL -u LC_CTYPE ./holdfast lock "$name" --owner "$name" -- \\
                  sh -c 'cat - "$2"; echo "$HOLDFAST_LOCK|$1|${LC_ALL-unset}|${HOLDFAST_SESSION:+session}"; exit 3' \\
                  sh "$name" <(echo substituted)
                """)).isEqualTo(new Outcome(3, """
                input
                substituted
                a/b 50% "q" {x,y} ü?&#|a/b 50% "q" {x,y} ü?&#|unset|session
                """));
    }

    @Test
    void minimumHoldKeepsOthersOutAfterTheCommand() {
        var second = run("./holdfast lock cron --min-hold 10m -- echo first && ./holdfast lock cron -- echo second");

        assertThat(second.exitCode()).isEqualTo(75);
        assertThat(second.output())
                .startsWith("first\n")
                .contains("minimum hold")
                .doesNotContain("second\n");
    }

    @Test
    void signalsReachTheCommandAndEndAWait() {
        assertThat(run("""
                ./holdfast lock signalled -- sh -c 'trap "echo hung up; exit 7" HUP; echo $$ >signalled; sleep 600 & wait' &
                holder=$!
                started signalled 1
                ./holdfast lock signalled --wait 10m -- echo never &
                waiter=$!
                until ./holdfast who signalled | grep -q waits; do sleep 0.5; done
                kill -TERM $waiter; wait $waiter; echo "waiter $?"
                kill -HUP $holder; wait $holder; echo "holder $?"
                ./holdfast who signalled
                """).output()).isEqualTo("waiter 143\nhung up\nholder 7\nsignalled is free.\n");
    }

    @Test
    void lossEndsEvenDetachedProcessesThatIgnoreSignals() {
        var lost = run("""
                ./holdfast lock lost --ttl 10s -- sh -c 'trap "" TERM; (setsid sleep 600 & echo $! >>lost)
                  (sleep 600 & echo $! >>lost); echo $$ >>lost; exec sleep 600' &
                holder=$!
                started lost 3
                ./holdfast unlock lost --force --reason test >/dev/null
                wait $holder; echo "holder $?"
                ended lost
                """);

        assertThat(lost.output()).contains("the lock was lost").endsWith("holder 76\nended\n");
    }

    /** The program {@code timeout} creates a process group. */
    @ParameterizedTest
    @ValueSource(strings = {"KILL", "STOP"})
    void commandEndsIfTheProgramIsKilledOrStalls(String signal) {
        assertThat(run("name=" + signal + "\n" + """
                ./holdfast lock "$name" --ttl 10s -- timeout 600 sh -c 'trap "" TERM; sleep 600 & printf "%s\\n" $! $$ >"$0"; wait' "$name" &
                started "$name" 2
                kill "-$name" $!
                ended "$name"
                kill -CONT $! 2>/dev/null; wait
                """).output()).contains("terminating the command", "ended\n");
    }

    @Test
    void commandGetsTheCallersVariablesAndFunctions() {
        assertThat(run("""
                work() { echo "$archive $root $JAVA_TOOL_OPTIONS $(printenv my.name) $(printf %s "$latin" | od -An -tx1)"; }
                export -f work
                env archive=a root=r JAVA_TOOL_OPTIONS=-XX:+UseG1GC my.name=n latin=$'\\374' ./holdfast lock variables -- bash -c work
                """)).isEqualTo(new Outcome(0, "a r -XX:+UseG1GC n  fc\n"));
    }

    @Test
    void commandCanReadTheTerminalAndThenItsCallerCan() {
        var typed = run("""
                cat >interactive <<'SCRIPT'
                ./holdfast lock interactive -- sh -c 'read -r line; echo "command read $line"'
                read -r line; echo "caller read $line"
                SCRIPT
                printf 'one\\ntwo\\n' | script -qec 'sh interactive' /dev/null
                """);

        assertThat(typed.output()).contains("command read one", "caller read two");
    }

    private static Outcome run(String script) {
        return SharedCluster.launcher().shell(Duration.ofMinutes(2), FUNCTIONS + script);
    }
}
