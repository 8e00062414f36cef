package io.holdfast.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.CommandTest;
import io.holdfast.cli.RecordingServer;
import io.holdfast.cli.RecordingServer.Request;
import io.holdfast.cli.core.Build;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the lines and exit codes of {@code doctor}, and the reference to it in {@code status}. */
class DoctorTest extends CommandTest {

    private static final String HEALTHY = """
            {"status":"ok","node":"n1","missing":[],"omitted":{},"findings":[]}""";

    private static final String TROUBLED = """
            {"status":"critical","node":"n1","missing":["n2","n3"],"omitted":{"node-down":1,"dead-letters":12},"findings":[
             {"code":"node-down","severity":"warning","summary":"n3 is down.","remedy":"Start it.","failsDoctor":true},
             {"code":"node-down","severity":"warning","summary":"n2 is down.","remedy":"Start it.","failsDoctor":true},
             {"code":"dead-letters","severity":"warning","summary":"q has some.","remedy":"Redrive them.",
              "command":["queue","redrive","q"],"failsDoctor":false},
             {"code":"rebalancing","severity":"note","summary":"Groups move.","remedy":"Wait.","failsDoctor":false}]}""";

    private static final String STATUS = "{\"leader\":\"n1\"}";

    @Test
    void healthyClusterHasOneLineAfterTheClientsChecks() {
        answerUpToDiagnosis("{}").answers(200, HEALTHY);

        var checked = run("doctor");

        assertThat(checked.exitCode()).isZero();
        assertThat(checked.output().lines())
                .hasSize(4)
                .allMatch(line -> line.startsWith("ok    "))
                .endsWith("ok    the diagnosis of n1 finds no problem in the cluster");
        assertThat(node.requests())
                .extracting(Request::target)
                .containsExactly("/readyz", "/api/v1/me", "/api/v1/cluster", "/api/v1/cluster/diagnosis");
    }

    @Test
    void findingInAPipeHasItsRemedyOnTheSameLine() {
        answerUpToDiagnosis("{}").answers(200, TROUBLED);

        assertThat(run("doctor").output()).doesNotContain("no problem").endsWith("""
                WRONG n3 is down. Start it. [node-down]
                WRONG n2 is down. Start it. [node-down]
                warn  q has some. Redrive them. [dead-letters]
                      holdfast --url %s queue redrive q
                note  Groups move. Wait. [rebalancing]
                note  further findings that are not shown: 1 [node-down]
                note  further findings that are not shown: 12 [dead-letters]
                note  these nodes did not report their findings: n2, n3
                """.formatted(node.url()));
    }

    @Test
    void findingForReadingHasItsRemedyOnTheNextLine() {
        answerUpToDiagnosis("{}").answers(200, TROUBLED);

        assertThat(run("-o table doctor").output())
                .contains("warn  q has some. [dead-letters]\n      Redrive them.\n      holdfast --url ");
    }

    @ParameterizedTest
    @CsvSource({
        "warning, true, 1, 'WRONG '",
        "critical, true, 1, 'WRONG '",
        "critical, false, 0, 'warn  '",
        "warning, false, 0, 'warn  '",
        "note, false, 0, 'note  '"
    })
    void onlyFailsDoctorDeterminesTheExitCode(String severity, boolean fails, int exitCode, String prefix) {
        answerUpToDiagnosis("{}").answers(200, """
                {"status":"warning","findings":[{"code":"c","severity":"%s","summary":"S.","remedy":"R.","failsDoctor":%s}]}""".formatted(severity, fails));

        var checked = run("doctor");

        assertThat(checked.exitCode()).isEqualTo(exitCode);
        assertThat(checked.output()).endsWith("\n" + prefix + "S. R. [c]\n");
    }

    @ParameterizedTest
    @ValueSource(ints = {200, 429, 503})
    void unreadableDiagnosisFails(int status) {
        answerUpToDiagnosis("{}");
        // More responses than there can be attempts.
        for (int i = 0; i < 100; i++) {
            node.answers(status, "{\"detail\":\"not now\"}");
        }

        var checked = run("doctor");

        assertThat(checked.exitCode()).isOne();
        assertThat(checked.output()).contains("WRONG cannot read the diagnosis (not now)");
    }

    @Test
    void keyThatMayNotReadTheClusterFails() {
        node.answers(200, "").answers(200, "{}").answers(403, "{\"detail\":\"no\"}");

        var checked = run("doctor");

        assertThat(checked.exitCode()).isOne();
        assertThat(checked.output()).endsWith("WRONG cannot read the cluster status (no)\n");
    }

    @Test
    void rejectedKeyHasItsOwnExitCode() {
        node.answers(200, "").answers(401, "{}");

        assertThat(run("doctor").exitCode()).isEqualTo(77);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"featureLevel":7}            | 0 | note  this client
            {"featureLevel":99}           | 0 | feature level 99
            {"version":"9.9"}             | 0 | the server has version 9.9
            {"remainingMillis":259200000} | 0 | warn  your key expires in 3d
            """)
    void callerIsCheckedRegardlessOfTheDiagnosis(String caller, int exitCode, String expected) {
        node.answers(200, "").answers(200, caller).answers(200, "{}").answers(200, HEALTHY);

        var checked = run("doctor");

        assertThat(checked.exitCode()).isEqualTo(exitCode);
        assertThat(checked.output()).contains(expected);
    }

    @ParameterizedTest
    @CsvSource({"200, is not ready", "503, has stopped serving"})
    void nodeThatIsNotReadyFails(int liveness, String expected) {
        node.answers(503, "").answers(liveness, "");

        var checked = run("doctor");

        assertThat(checked.exitCode()).isNotZero();
        assertThat(checked.output()).contains("WRONG " + node.url() + " " + expected);
    }

    @ParameterizedTest
    @CsvSource({"true, 0, is not reachable from here", "false, 1, refuses connections"})
    void advertisedUrlsAreRequiredOnlyForRedirects(boolean forwarding, int exitCode, String expected) {
        answerUpToDiagnosis(twoNodes(forwarding, "http://127.0.0.1:1")).answers(200, HEALTHY);

        var checked = run("doctor");

        assertThat(checked.exitCode()).as(checked.output()).isEqualTo(exitCode);
        assertThat(checked.output()).contains(expected);
    }

    @Test
    void keyIsNotSentToAdvertisedUrls() throws IOException {
        try (var other = new RecordingServer()) {
            answerUpToDiagnosis(twoNodes(false, other.url())).answers(200, HEALTHY);
            environment.put("HOLDFAST_KEY", "hf_secret");

            assertThat(run("doctor").exitCode()).isZero();
            assertThat(other.requests())
                    .extracting(request -> request.header("Authorization"))
                    .containsOnly("");
        }
    }

    @Test
    void statusForReadingEndsWithTheCodesOfTheProblems() {
        node.answers(200, STATUS).answers(200, TROUBLED);

        var status = run("status -o table");

        assertThat(status.exitCode()).isZero();
        assertThat(status.output())
                .endsWith("alive.\nDiagnosis: critical (node-down, dead-letters). For remedies, run: holdfast --url "
                        + node.url() + " doctor\n");
    }

    @ParameterizedTest
    @ValueSource(ints = {200, 404})
    void statusOmitsAHealthyOrUnavailableDiagnosis(int code) {
        node.answers(200, STATUS).answers(code, code == 200 ? HEALTHY : "{\"status\":404}");

        var status = run("status -o table");

        assertThat(status.exitCode()).isZero();
        assertThat(status.output()).endsWith("alive.\n");
    }

    @Test
    void statusInAPipeDoesNotRequestTheDiagnosis() {
        node.answers(200, STATUS).answers(200, TROUBLED);

        assertThat(run("status").output()).endsWith("alive.\n");
        assertThat(node.requests()).hasSize(1);
    }

    @Test
    void unreachableNodeHasItsOwnExitCode() {
        node.close();

        assertThat(run("doctor").exitCode()).isEqualTo(69);
        assertThat(run("doctor").output()).contains("refuses connections: start it, or correct the URL");
    }

    @Test
    void callerAndVersionAreReported() {
        node.answers(200, "").answers(200, """
                        {"principal":"billing","role":"writer","rules":["writer@lock:a."],"authenticationRequired":true,
                         "version":"9.9"}""").answers(200, "{}").answers(200, "{\"status\":\"ok\",\"node\":\"n1\"}");

        var checked = run("doctor");

        assertThat(checked.exitCode()).isZero();
        assertThat(checked.output().lines())
                .satisfiesExactly(
                        clock -> assertThat(clock)
                                .startsWith("ok    " + node.url())
                                .contains("clock matches"),
                        caller -> assertThat(caller)
                                .isEqualTo("ok    you are billing, with the role writer, restricted to writer@lock:a."),
                        version -> assertThat(version)
                                .startsWith("note  this client has version")
                                .contains("9.9"),
                        cluster -> assertThat(cluster).startsWith("ok    the diagnosis of n1"));
    }

    private String twoNodes(boolean forwarding, String secondUrl) {
        return """
                {"forwarding":%s,"nodes":[{"node":"n1","state":"ALIVE","client":"%s"},{"node":"n2","state":"ALIVE","client":"%s"}]}""".formatted(forwarding, node.url(), secondUrl);
    }

    private RecordingServer answerUpToDiagnosis(String cluster) {
        var caller = "{\"featureLevel\":%d,\"version\":\"%s\"}"
                .formatted(Build.FEATURE_LEVEL, run("version").output().strip());
        return node.answers(200, "").answers(200, caller).answers(200, cluster);
    }
}
