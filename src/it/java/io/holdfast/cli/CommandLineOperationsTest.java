package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.core.FeatureBound;
import io.holdfast.fixture.Launcher;
import io.holdfast.fixture.Launcher.Outcome;
import io.holdfast.fixture.RecordingServer;
import io.holdfast.fixture.RecordingServer.Request;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the command line with responses that a healthy cluster does not give; {@link CommandLineIT} uses a real one. */
@DisabledOnOs(OS.WINDOWS)
class CommandLineOperationsTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    private Path home;

    private Launcher launcher;
    private RecordingServer node;

    @BeforeEach
    void start() throws IOException {
        node = new RecordingServer();
        launcher = new Launcher(home);
        launcher.set("HOLDFAST_URL", node.url());
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void scriptIsAssembledFromItsSources() {
        assertThat(launcher.shell(TIMEOUT, "'" + Path.of("cli/assemble").toAbsolutePath() + "' --check"))
                .isEqualTo(new Outcome(0, ""));
    }

    @Test
    void scriptRunsWhenStartedWithSh() {
        assertThat(launcher.shell(TIMEOUT, "sh cli/holdfast deadlocks"))
                .isEqualTo(new Outcome(0, "No deadlocks were found.\n"));
    }

    @Test
    void sharedOptionsMayFollowTheCommandButAreNotTakenFromValues() throws IOException {
        try (var other = new RecordingServer()) {
            run("queue send jobs --ttl=1h --group --ca --url=" + other.url() + " -- --context=x");

            assertThat(other.requests()).singleElement().satisfies(request -> {
                assertThat(request.target()).endsWith("/jobs/messages?ttl=1h&group=--ca");
                assertThat(request.body()).isEqualTo("--context=x");
            });
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "queue delete a b --yes",
                "queue delete a --yes=no",
                "queue delete .. --yes",
                "queue pause a --only both",
                "queue pause a --for",
                "queue pause a --for 1s --for 2s",
                "cache delete a key --yes",
                "cache delete a --yes key",
                "cache delete a ''",
                "cache delete a --prefix '' --yes",
                "cache delete a key --prefix k --yes",
                "cache delete a --prefix k",
                "queue purge a --group ''",
                "queue retry a",
                "schedule create q s body",
                "schedule create q s --cron 0 2 body",
                "schedule delete q .. --yes",
                "session end",
                "node remove n1",
                "regions prefer",
                "definitions export file",
                "locks --url",
                "backup save --drop-from",
                "backup save file --drop-from data-0:1",
                "backup save --from-disk data - --drop-from data-0:1",
                "backup restore file --nodes 3"
            })
    void invalidArgumentsSendNoRequest(String command) {
        var refused = run(command);

        assertThat(refused.exitCode()).as(refused.output()).isEqualTo(2);
        assertThat(node.requests()).isEmpty();
    }

    @Test
    void statusShowsZonesSurvivalAndRebalancing() {
        node.answers(200, """
                {"leader":"n1","leaderRegions":["eu","us"],"survives":{"nodes":1,"summary":"any one zone"},
                 "nodes":[{"node":"n1","state":"ALIVE","standing":"VOTER","role":"LEADER","client":"u1","zone":"a","region":"eu",
                           "configuredRole":"auto"},
                          {"node":"n2","state":"FAILED","standing":"VOTER","role":"FOLLOWER","client":"u2","configuredRole":"data"}],
                 "groups":[{"group":"data-0","leader":"n1"}],
                 "rebalancing":{"groups":9,"remaining":1,"moves":[{"group":"data-3","adding":["n4"],"removing":["n1"]}]}}""");

        assertThat(run("status")).isEqualTo(new Outcome(0, """
                NODE  STATE   STANDING  ROLE    URL  REGION  ZONE  CONFIGURED  LEADS
                n1    ALIVE   VOTER     LEADER  u1   eu      a     auto        data-0
                n2    FAILED  VOTER     -       u2   -       -     data
                Survives the loss of any one zone.
                Preferred leader regions: eu, us.
                Rebalancing: 8 of 9 groups are in place.
                  data-3: adding n4; removing n1
                n1 leads; 1 of 2 nodes are alive.
                """));
    }

    @Test
    void statusOfAnEarlierServerWithoutALeaderExitsAsUnavailable() {
        node.answers(200, """
                {"leader":null,"nodes":[{"node":"n1","state":"ALIVE","standing":"VOTER","role":"FOLLOWER","client":"u1"}]}""");

        assertThat(run("status")).isEqualTo(new Outcome(69, """
                NODE  STATE  STANDING  ROLE      URL  LEADS
                n1    ALIVE  VOTER     FOLLOWER  u1
                There is no leader; 1 of 1 nodes are alive.
                """));
    }

    @ParameterizedTest
    @ValueSource(strings = {"load", "regions list", "definitions export", "definitions apply -"})
    void earlierServerIsReportedAsUnsupported(String command) {
        node.answers(404, "{}");

        assertThat(run(command).output()).contains("the server does not support");
    }

    @Test
    void loadReportFormatsRatesAndNamesMissingNodes() {
        node.answers(200, """
                {"windowMillis":60000,"missing":[{"node":"n3"}],"readKeys":[{"cache":"users","key":"a b","requestsPerSecond":9.5}],
                 "groups":[{"group":"data-0","leader":"n1","writesPerSecond":1.5,"readsPerSecond":2.0,"bytesPerSecond":1.2E7,
                            "waitMillis":0.4,"saturatedMillis":0}]}""");

        assertThat(run("load").output().replaceAll(" +", " "))
                .contains("data-0 n1 1.5 2.0 11.4 MiB 0.4ms\n", "9.5 users a b\n", "earlier version: n3")
                .doesNotContain("Busiest");
    }

    @Test
    void longLockWaitIsDividedIntoSeveralRequests() {
        var timeout = "{\"code\":\"wait-timeout\"}";
        node.answers(201, "{\"session\":\"5e55\"}")
                .answers(409, timeout)
                .answers(409, timeout)
                .answers(409, timeout);

        assertThat(run("lock job --wait 25m -- true").exitCode()).isEqualTo(75);
        assertThat(node.requests())
                .filteredOn(request -> request.target().contains("/acquire"))
                .extracting(request -> request.body().replaceAll(".*\"wait\":\"(.*)\"}", "$1"))
                .containsExactly("600s", "600s", "300s");
    }

    @Test
    void listsRequestTheCountsThatTheNodeLacks() {
        node.answers(200, """
                {"queues":[{"queue":"a","stats":{"ready":1,"unavailableGroups":[]}},
                           {"queue":"b","stats":{"ready":0,"unavailableGroups":["data-1"]}},
                           {"queue":"c","stats":{"ready":0,"unavailableGroups":["data-2"]}}]}""")
                .answers(200, "{\"queue\":\"b\",\"ready\":7,\"unavailable\":[]}")
                .answers(200, "{\"unavailable\":[0]}")
                .answers(200, "{\"caches\":[{\"cache\":\"d\",\"stats\":{\"unavailableGroups\":[\"data-1\"]}}]}")
                .answers(200, "{\"cache\":\"d\",\"entries\":2,\"bytes\":1536,\"maxBytes\":1048576}");

        assertThat(run("queue list -o table").output().replaceAll(" +", " "))
                .contains("a 1 active\nb 7 active\nc 0 unavailable");
        assertThat(run("cache list -o table").output().replaceAll(" +", " ")).endsWith("d 2 1.5 KiB 1 MiB\n");
    }

    @Test
    void topicsAreListedWithAKeyForQueuesOnly() {
        node.answers(403, "{}").answers(200, "{\"queues\":[{\"topic\":\"t\"},{\"queue\":\"q\"},{\"topic\":\"t\"}]}");

        assertThat(run("topic list")).isEqualTo(new Outcome(0, "t\n"));
    }

    @Test
    void incompleteListOfConsumersHasAWarning() {
        node.answers(200, "{\"consumers\":[],\"missingNodes\":[\"n3\"]}");

        assertThat(run("queue consumers q").output()).contains("may be incomplete");
    }

    @Test
    void incompleteOrderOfQueuesHasAWarning() {
        node.answers(200, "{\"queues\":[],\"total\":0,\"unavailableGroups\":[\"data-1\"]}");

        assertThat(run("queue list --sort -dead").output()).contains("may be incomplete");
    }

    @Test
    void pauseReportsTheEffectThatTheServerNames() {
        node.answers(200, "{\"sendingPaused\":false,\"receivingPaused\":true}");

        assertThat(run("queue pause q").output()).contains("Paused receiving from q.");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"deduplicationMode":"pending"}                      | {"deduplication":null,"deduplicationMode":"pending"}
            {"deduplicationMode":"pending","deduplication":"1m"} | {"deduplicationMode":"pending","deduplication":"1m"}
            {"deduplicationMode":"window"}                       | {"deduplicationMode":"window"}
            """)
    void pendingModeDropsTheOldWindow(String given, String sent) {
        node.answers(200, "{}").answers(200, "{}");

        assertThat(run("queue set q '" + given + "'").exitCode()).isZero();
        assertThat(node.requests().getLast().body()).isEqualTo(sent);
    }

    @Test
    void restoreWithRefusedMessagesFails() {
        node.answers(202, "{}").answers(200, "{\"restore\":{\"done\":true,\"refused\":40}}");

        assertThat(run("restore").exitCode()).isOne();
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
    void streamedBackupNeverContainsAnErrorResponse() {
        node.answers(503, "{\"detail\":\"no leader\"}")
                .answers(200, "backup.json\0rest")
                .answers(403, "{\"detail\":\"no\"}");
        launcher.set("HOLDFAST_URL", node.url() + "," + node.url());

        assertThat(run("backup save -")).isEqualTo(new Outcome(0, "backup.json\0rest"));
        assertThat(run("backup save - >saved")).isEqualTo(new Outcome(77, "holdfast: nothing was saved: no\n"));
        assertThat(home.resolve("saved")).isEmptyFile();
    }

    @Test
    void interruptedBackupStreamFailsWithoutARetry() {
        launcher.set("HOLDFAST_URL", node.url() + "," + node.url());

        var saved = launcher.shell(
                TIMEOUT,
                "curl() { printf backup.json; return 18; }; export -f curl; cli/holdfast backup save - >saved");

        assertThat(saved.exitCode()).isOne();
        assertThat(saved.output()).contains("incomplete");
        assertThat(home.resolve("saved")).hasContent("backup.json");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "cache get c k",
                "queue receive q --ack",
                "queue receive q -- cat",
                "queue list",
                "definitions export"
            })
    void truncatedResponseIsRetriedWithTheSameKey(String command) {
        var headers = Map.of("Holdfast-Receipt", "r");
        node.truncates("{\"queues\":[{\"queue\":\"part\"}", headers)
                .answers(200, "{\"queues\":[{\"queue\":\"whole\"}]}", headers)
                .answers(204, "");
        launcher.set("HOLDFAST_URL", node.url() + "," + node.url());

        var outcome = run(command);

        assertThat(outcome.output()).contains("whole").doesNotContain("part");
        assertThat(outcome.exitCode()).isZero();
        var requests = node.requests();
        assertThat(requests.get(1)).isEqualTo(requests.getFirst());
    }

    @Test
    void applyStopsAtAConcurrentChange() {
        node.answers(200, """
                {"changes":[{"action":"CREATE","kind":"queue","name":"a","settings":{}},
                            {"action":"UPDATE","kind":"cache","name":"b","version":"7","settings":{}},
                            {"action":"CREATE","kind":"cache","name":"c","settings":{}}]}""").answers(201, "{}").answers(412, "{}");

        var applied = run("definitions apply - --yes");

        assertThat(applied.exitCode()).isOne();
        assertThat(applied.output()).contains("stopped at the cache b, after 1 of 3 changes");
        assertThat(node.requests())
                .extracting(request -> request.header("If-none-match") + request.header("If-match"))
                .containsExactly("", "*", "\"7\"");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            queue-unknown   | reworded | reworded; see holdfast queue list, or holdfast queue create
            cache-unknown   | no a;b; create it with PUT | no a;b; see holdfast cache list, or holdfast cache create
            version-differs | reworded | reworded; run the command again
            version-differs | a does not have the required version; read | a was changed by another client; run the command again
            lock-held       | reworded | reworded; add --wait 30s
            too-few-voters  | add a node, or send force=true | add a node, or add --force
            bad-request     | do not send force=true | do not send force=true
            """)
    void adviceIsSelectedByProblemCode(String code, String detail, String expected) {
        node.answers(409, "{\"code\":\"%s\",\"detail\":\"%s\",\"left\":2}".formatted(code, detail));

        assertThat(run("status")).isEqualTo(new Outcome(1, "holdfast: " + expected + "\n"));
    }

    @Test
    void versionForReadingHasTheFeatureLevelOfTheServer() {
        assertThat(run("version -o table").output())
                .matches("\\S+ \\((commit \\p{XDigit}+, )?feature level " + FeatureBound.CURRENT + "\\)\n");
    }

    @Test
    void forceIsNotSuggestedForTheLastNode() {
        node.answers(409, "{\"code\":\"too-few-voters\",\"detail\":\"n1 is the last node\",\"left\":0}");

        assertThat(run("node remove n1 --yes").output()).endsWith("n1 is the last node\n");
    }

    @Test
    void revocationIsConfirmed() {
        assertThat(run("-o table keys revoke k1")).isEqualTo(new Outcome(0, "The key k1 was revoked.\n"));
    }

    @Test
    void confirmedNodeRemovalIsSent() {
        node.answers(202, "{}");

        assertThat(run("node remove n4 --force --yes").exitCode()).isZero();
        assertThat(node.requests())
                .extracting(Request::line)
                .containsExactly("DELETE /api/v1/cluster/nodes/n4?force=true");
    }

    @Test
    void laterRefusalsDoNotHideAnUnknownOutcome() {
        node.answers(504, "{\"code\":\"outcome-unknown\",\"detail\":\"the outcome is not known\"}");
        for (int retry = 0; retry < 20; retry++) {
            node.answers(503, "{\"code\":\"no-leader\",\"detail\":\"no leader; nothing was changed\"}");
        }

        var removal = run("node remove n4 --yes");

        assertThat(removal.exitCode()).isEqualTo(69);
        assertThat(removal.output())
                .contains("may still be applied")
                .doesNotContain("nothing was changed", "was not removed");
    }

    private Outcome run(String arguments) {
        return launcher.shell(TIMEOUT, "cli/holdfast " + arguments);
    }
}
