package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.fixture.Lane;
import io.holdfast.fixture.Launcher;
import io.holdfast.fixture.SharedCluster;
import io.holdfast.web.Http;
import java.time.Duration;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Runs the standalone command line against a follower of a real cluster. */
@DisabledOnOs(OS.WINDOWS)
@Order(SharedCluster.LAST)
@Tag(Lane.INTERFACES)
class CommandLineIT {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private static Launcher launcher;
    private static int port;
    private static Http http;

    @BeforeAll
    static void connect() {
        launcher = SharedCluster.launcher();
        port = launcher.httpPort(SharedCluster.follower());
        http = new Http(port);
    }

    @Test
    void queueIsDescribedPausedAndDeleted() {
        run(0, "holdfast queue create cli.q '{\"ttl\":\"24h\"}'; holdfast queue send cli.q --group g '{\"n\":10.10}'");
        run(1, "holdfast queue receive cli.q --wait 10s -- false");
        run(0, "holdfast queue pause cli.q --only send --for=1h");

        assertThat(run(1, "holdfast queue send cli.q x")).contains("paused");
        assertThat(run(0, "holdfast queue describe cli.q"))
                .contains("Sending paused yes", "Receiving paused no", "ttl 1d", "(64 GiB)");
        assertThat(run(0, "holdfast queue peek cli.q -o table")).contains(" B g exit 1 {\"n\":10.10}");
        assertThat(run(0, "holdfast queue list cli.q -o table")).contains("sending paused");
        run(0, "holdfast queue resume cli.q; holdfast queue send cli.q x");
        assertThat(run(2, "holdfast queue delete cli.q")).contains("with 2 message(s); add --yes");
        run(0, "holdfast queue delete cli.q --yes");
        assertThat(run(1, "holdfast queue describe cli.q"))
                .contains("holdfast queue create")
                .doesNotContain("PUT");
    }

    /** The first follower is stopped while messages remain, or arrive; the second one must get exactly the rest. */
    @Test
    void linesReachStoppedFollowersOnceAndInOrder() {
        assertThat(run(0, """
                holdfast queue create cli.lines '{"visibility":"1h"}'
                follow() {
                  holdfast queue receive cli.lines --follow --ack >>lines.received &
                  until [ "$(wc -l <lines.received)" -ge "$1" ]; do kill -0 $!; sleep 0.05; done
                  kill $!; wait $!
                }
                : >lines.received
                seq 600 | holdfast queue send cli.lines --lines --group g | wc -l
                follow 1
                printf '601\\r\\n602' | holdfast queue send cli.lines --lines --group g >/dev/null
                follow 602
                seq 602 | diff - lines.received
                holdfast queue stats cli.lines""")).contains("600\nready 0\ninFlight 0\n");
    }

    @Test
    void followerRetriesAFailedCommandAndFinishesItsJobWhenStopped() {
        assertThat(run(0, """
                holdfast queue create cli.follow '{"backoff":"100ms"}'
                holdfast queue send cli.follow job
                holdfast queue receive cli.follow --follow --visibility 1h -- sh -c \\
                  '[ $HOLDFAST_ATTEMPT = 2 ] && kill $PPID && echo "$(cat) is done"'
                holdfast queue stats cli.follow""")).contains("exited with 1", "job is done\nready 0\ninFlight 0\ndelayed 0\n");
    }

    @Test
    void subscriptionIsChangedAndListenedTo() {
        run(0, "holdfast queue create cli.vat '{\"topic\":\"cli.t\",\"match\":[\"a\",\"b\"],\"rate\":{\"count\":9}}'");
        assertThat(run(0, "holdfast queue set cli.vat '{\"ttl\":\"1h\"}'")).isEqualTo("ttl: 0s -> 1h\n");
        run(0, "holdfast definitions export --prefix cli.vat >vat.json");
        assertThat(run(0, "holdfast queue set cli.vat '{\"rate\":null}'")).endsWith("-> none\n");
        assertThat(run(0, "holdfast definitions apply vat.json --yes")).contains("rate: none -> ", "1 updated");

        assertThat(follow("topic listen cli.t b", "Listening", "topic publish cli.t --subject b news"))
                .contains("Published to 2 queue(s)", "\nnews\n");
        assertThat(run(0, "holdfast topic list; holdfast topic describe cli.t"))
                .contains("cli.t\n", "cli.vat a,b reject")
                .doesNotContain(".tmp-");
    }

    @Test
    void subjectsAndRisksOfASubscriptionAreShown() {
        assertThat(run(1, "holdfast queue create cli.sub '{\"topic\":\"cli.u\",\"match\":[\"a.>\"]}'"))
                .contains("use * for one word");
        run(0, "holdfast queue create cli.sub '{\"topic\":\"cli.u\",\"match\":[\"b.*\"]}'");
        assertThat(run(0, "holdfast topic publish cli.u --subject a.eu x")).contains("was dropped");
        run(1, "holdfast topic publish cli.u --subject a.eu --mandatory x");
        assertThat(follow("topic listen cli.u -o json", "Listening", "topic publish cli.u --subject b.5%41 news"))
                .contains("\"subject\":\"b.5%41\"");
        assertThat(run(0, "holdfast queue receive cli.sub --wait 10s -- printenv HOLDFAST_SUBJECT"))
                .isEqualTo("b.5%41\n");
        assertThat(run(0, "holdfast queue pause cli.sub; holdfast queue delete cli.sub --yes"))
                .contains("Paused receiving from cli.sub.");
    }

    @Test
    void singleMessagesAndGroupsAreManaged() {
        assertThat(run(0, """
                holdfast queue create cli.ops '{"failuresMax":1,"groupRate":{"count":60,"per":"1h"}}'
                holdfast queue set cli.ops '{"groupRate":{"count":30}}'
                id=$(holdfast queue send cli.ops --delay 1h x)
                holdfast queue deliver cli.ops "$id"
                holdfast queue receive cli.ops --wait 10s -- false || true
                holdfast queue retry cli.ops "$id"
                holdfast queue consumers cli.ops
                holdfast queue send cli.ops --group acme x
                holdfast queue pause cli.ops --group acme
                holdfast queue groups cli.ops --sort -ready
                holdfast queue purge cli.ops --group acme
                holdfast queue resume cli.ops --group acme
                holdfast queue list --search CLI.OPS --sort -dead
                holdfast queue delete cli.ops --yes"""))
                .contains("-> {count:30,per:1h", "Redrove 1 ", "\ncli-", "group-paused", "Forgot 1 ", "\ncli.ops\n");
    }

    @Test
    void scheduleIsCreatedRunAndRestoredFromAnExport() {
        assertThat(run(0, """
                holdfast queue create cli.cron
                holdfast schedule create cli.cron leap --cron '30 2 29 2 *' --zone Europe/Berlin $'two\\nlines'
                holdfast definitions export --prefix cli.cron >cron.json
                holdfast schedule delete cli.cron leap --yes
                holdfast definitions apply cron.json
                holdfast schedule pause cli.cron leap
                holdfast schedule list cli.cron -o table
                holdfast schedule run cli.cron leap
                holdfast schedule resume cli.cron leap
                holdfast schedule describe cli.cron leap
                holdfast queue receive cli.cron --wait 10s --ack"""))
                .contains(
                        "-02-29T02:30", "create schedule leap of cli.cron", " paused\n", "Last message", "two\nlines");
        assertThat(run(2, "holdfast queue delete cli.cron")).contains("and its schedules; add --yes");
        run(0, "holdfast queue delete cli.cron --yes");
    }

    @Test
    void scheduleIsFoundWithoutItsQueueAndItsWorkerGetsTheOccurrence() {
        assertThat(run(0, """
                holdfast queue create cli.all
                holdfast schedule create cli.all 'leap day' --cron '30 2 29 2 *' job
                holdfast definitions export --prefix cli.all >all.json
                holdfast schedule pause cli.all 'leap day'
                holdfast definitions apply all.json
                holdfast schedule list --prefix cli.all | cat
                holdfast schedule list -o table
                holdfast schedule run cli.all 'leap day'
                holdfast queue receive cli.all --wait 10s -- sh -c 'echo "$HOLDFAST_SCHEDULE at $HOLDFAST_SCHEDULED_AT"'
                holdfast schedule create cli.all quartz --cron '0 0 12 ? 2 2#5' job || true
                holdfast queue groups cli.all --full -o table
                holdfast queue delete cli.all --yes"""))
                .contains(
                        "warning: schedule leap day of cli.all: it stays paused",
                        "cli.all\tleap day\n",
                        "Sunday in Quartz")
                .containsPattern("cli.all +leap day +30 2 29 2 .* paused\n")
                .containsPattern("leap day at \\d{4}-[-\\d]+T[:.\\d]+Z\n");
    }

    @Test
    void keysAreDeletedByPrefix() {
        assertThat(run(0, """
                holdfast cache create cli.prefix
                for key in a.1 b.1; do holdfast cache put cli.prefix $key x; done
                holdfast cache delete cli.prefix --prefix a. --yes
                holdfast cache keys cli.prefix""")).endsWith("Deleted 1 key(s) of cli.prefix.\nb.1\n");
    }

    @Test
    void watchPrintsEveryNewView() {
        run(0, "holdfast cache create cli.config '{\"eviction\":\"none\"}'");

        assertThat(follow("cache watch cli.config a/", "KEY", "cache put cli.config a/b news"))
                .containsPattern("a/b \\d+ news");
    }

    /** Starts a command, causes news once it is ready, and ends it when it has printed them. */
    private static String follow(String command, String ready, String cause) {
        return run(0, """
                : >followed; holdfast %s >followed 2>&1 &
                await() { while ! grep -q "$1" followed && kill -0 $! && [ $SECONDS -lt 90 ]; do sleep 0.1; done; }
                await %s; holdfast %s; await news; kill $!; wait; cat followed; echo""".formatted(command, ready, cause));
    }

    /** {@code script} provides the terminal. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void deletionOnATerminalNeedsAYes() {
        run(0, "holdfast cache create cli.asked; holdfast cache put cli.asked k v");

        assertThat(run(1, "echo | script -qec 'holdfast cache delete cli.asked' /dev/null"))
                .contains("with 1 key(s). Continue? [y/N]", "nothing was changed");
        assertThat(run(0, "holdfast cache list cli.asked")).isEqualTo("cli.asked\n");
        run(0, "echo y | script -qec 'holdfast cache delete cli.asked' /dev/null");
        assertThat(run(0, "holdfast cache list cli.asked")).isEmpty();
    }

    @Test
    void cacheSetKeepsAllOtherSettings() {
        run(0, "holdfast cache create cli.set '{\"clientCopies\":true,\"jitter\":5}'");

        assertThat(run(0, "holdfast cache set cli.set '{\"ttl\":\"1h\"}'")).isEqualTo("ttl: 0s -> 1h\n");
        assertThat(http.get("/api/v1/caches/cli.set").text()).contains("\"clientCopies\":true", "\"jitterPercent\":5");
    }

    @Test
    void deadlockIsShownAndDeletingASessionReleasesItsLocks() {
        var first = post("/sessions", "{\"name\":\"cli.first\",\"ttl\":\"2m\"}").string("session");
        var second =
                post("/sessions", "{\"name\":\"cli.second\",\"ttl\":\"2m\"}").string("session");
        acquire("cli.a", first, "ann");
        acquire("cli.b", second, "bob");
        acquire("cli.b", first, "ann");
        acquire("cli.a", second, "bob");

        assertThat(run(0, "holdfast deadlocks")).contains("ann waited for cli.b in mode X, blocked by bob");
        assertThat(run(0, "holdfast session list cli.first"))
                .contains(first + " 2m 1 ")
                .doesNotContain(second);
        assertThat(run(0, "holdfast session describe " + first)).contains("Expires in", "cli.a X");
        assertThat(run(75, "holdfast lock cli.a -- true")).contains("add --wait 30s");
        assertThat(run(2, "holdfast session delete " + first)).contains("(cli.first)", "1 lock(s)");
        run(0, "holdfast session delete --yes " + first + "; holdfast session delete --yes " + second);
        assertThat(run(0, "holdfast who cli.a")).isEqualTo("cli.a is free.\n");
    }

    @Test
    void definitionsAreValidatedAppliedAndExported() {
        run(0, """
                cat >cli.json <<'END'
                {
                  "queues": {
                    "cli.d/ü \\"{a,b}\\": $(id)\\\\": {
                      "ttl": "1d"
                    }
                  },
                  "caches": {
                    "cli.d": {}
                  },
                  "semaphores": {
                    "cli.d": {
                      "permits": 3
                    }
                  }
                }
                END""");

        assertThat(run(1, "sed s/3/0/ cli.json | holdfast definitions apply -"))
                .contains("nothing was applied: semaphore \"cli.d\"");
        assertThat(run(0, "holdfast definitions apply --dry-run cli.json")).contains("3 to create");
        assertThat(run(0, "holdfast definitions apply cli.json")).contains("3 created");
        run(0, "holdfast definitions export --prefix cli.d | diff - cli.json");
        var changed = "sed 's/1d/2d/; s/3/4/' cli.json | holdfast definitions apply -";
        assertThat(run(2, changed)).contains("ttl: 1d -> 2d", "permits: 3 -> 4", "add --yes");
        assertThat(run(0, changed + " --yes")).contains("0 created, 2 updated, 1 unchanged");
        assertThat(run(0, changed)).isEqualTo("Applied: 0 created, 0 updated, 3 unchanged.\n");
    }

    @Test
    void backupPassesThroughAPipe() {
        run(0, "holdfast queue create cli.saved; head -c 204800 /dev/zero | holdfast queue send cli.saved");

        assertThat(run(0, "holdfast backup save - | gzip -1 | gunzip | holdfast backup inspect - --output table"))
                .contains("standard input is whole", "cli.saved 1 200 KiB");
    }

    @Test
    void followerAcknowledgesOnlyWhatAPipeHasRead() {
        assertThat(run(0, """
                holdfast queue create cli.piped >/dev/null
                seq 300 | holdfast queue send cli.piped --lines >/dev/null
                holdfast queue receive cli.piped --follow --ack | { read -r first; echo "$first"; sleep 1; } || echo "exit $?"
                holdfast queue purge cli.piped
                """)).isEqualTo("1\nexit 141\nForgot 299 messages of cli.piped.\n");
    }

    @Test
    void programHasTheVersionAndFeatureLevelOfTheServer() {
        assertThat(run(0, "holdfast doctor || true")).contains("this client has the server's version");
    }

    @Test
    void bashCompletesNamesWithoutEvaluatingThem() {
        assertThat(run(0, """
                holdfast lock 'cli:$(id) b' -- bash -c '
                  holdfast() { "$0" "$@"; }
                  eval "$(holdfast completion bash)"
                  COMP_LINE="holdfast who cli:"; COMP_POINT=${#COMP_LINE}; _holdfast; echo "${COMPREPLY[@]}"
                ' "$PWD/%s"
                """.formatted(Launcher.PROGRAM))).isEqualTo("\\$\\(id\\)\\ b\n");
    }

    private static void acquire(String lock, String session, String owner) {
        post(
                "/locks/" + lock + "/acquire?poll=0s",
                "{\"session\":\"%s\",\"owner\":\"%s\",\"wait\":\"1m\"}".formatted(session, owner));
    }

    private static Http.Answer post(String path, String body) {
        return http.post("/api/v1" + path, body, "Holdfast-Routing", "forward");
    }

    /** Runs a script, checks its exit code, and returns its output with single spaces between the columns. */
    private static String run(int exitCode, String script) {
        var outcome = launcher.shell(
                TIMEOUT,
                "set -eo pipefail; export PATH=\"$PWD/%s:$PATH\" HOLDFAST_URL=http://127.0.0.1:%d\n%s"
                        .formatted(Launcher.PROGRAM.getParent(), port, script));
        assertThat(outcome.exitCode()).as("%s: %s", script, outcome.output()).isEqualTo(exitCode);
        return outcome.output().replaceAll(" +", " ");
    }
}
