package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.archive.ArchiveDescription;
import io.holdfast.archive.ArchiveWriter;
import io.holdfast.fixture.Launcher;
import io.holdfast.fixture.Launcher.Outcome;
import io.holdfast.fixture.RecordingServer;
import io.holdfast.fixture.RecordingServer.Request;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the standalone command-line client: settings, exit codes and output. */
@DisabledOnOs(OS.WINDOWS)
class CommandLineTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String PROGRAM = "cli/holdfast ";

    @TempDir
    private Path home;

    private Launcher launcher;
    private RecordingServer node;

    @BeforeEach
    void start() throws IOException {
        node = new RecordingServer();
        launcher = new Launcher(home);
        Files.delete(home.resolve("holdfast"));
        launcher.set("HOLDFAST_URL", node.url());
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void versionMatchesTheProjectVersion() throws IOException {
        var project = Files.readString(Path.of("pom.xml")).replaceFirst("(?s)<parent>.*</parent>", "");

        assertThat(project).contains("<version>" + run("version").output().strip() + "</version>");
    }

    @ParameterizedTest
    @ValueSource(strings = {"queue list", "queue stats jobs", "locks", "who job", "status", "keys list"})
    void jsonOutputPrintsTheResponseUnchanged(String command) {
        var answer = "{ \"leader\":\"n1\",\"waiters\" : [],\n\t\"x\":\"\\u00fc ü %s\\n\", \"n\":1e400}\n\n";
        node.answers(200, answer).answers(200, answer);

        assertThat(run(command + " -o json")).isEqualTo(new Outcome(0, answer));
        assertThat(run("-o json " + command)).isEqualTo(new Outcome(0, answer));
    }

    @Test
    void trailingOutputOptionIsNotParsedWhereItCouldBeAName() {
        run("cache line -o json");
        run("cache purge users -- -o json");

        assertThat(node.requests())
                .extracting(Request::line)
                .containsExactly("GET /api/v1/caches/-o/entries/json/line", "POST /api/v1/caches/users/purge");
    }

    @ParameterizedTest
    @CsvSource({"401, 77", "403, 77", "404, 1", "409, 1"})
    void errorStatusDeterminesTheExitCode(int status, int exitCode) {
        node.answers(status, "{\"detail\":\"no\"}").answers(status, "{\"detail\":\"no\"}");

        assertThat(run("queue stats jobs")).isEqualTo(new Outcome(exitCode, "holdfast: no\n"));
        assertThat(run("lock job -- echo running").exitCode()).isEqualTo(exitCode);
    }

    @Test
    void unreachableNodeHasItsOwnExitCode() {
        node.close();

        assertThat(run("doctor").exitCode()).isEqualTo(69);
        assertThat(run("doctor").output()).contains("refuses connections: start it, or correct the URL");
    }

    @Test
    void doctorSuggestsRemedies() throws IOException {
        install("date", "echo 1600000000");
        node.answers(200, "").answers(200, """
                        {"principal":"billing","role":"writer","rules":["writer@lock:a."],"authenticationRequired":true,
                         "version":"9.9"}""").answers(200, "{}").answers(200, "{\"status\":\"ok\",\"node\":\"n1\"}");

        var checked = run("doctor");

        assertThat(checked.exitCode()).isEqualTo(1);
        assertThat(checked.output().lines())
                .satisfiesExactly(
                        clock -> assertThat(clock)
                                .startsWith("WRONG " + node.url())
                                .contains("NTP"),
                        caller -> assertThat(caller)
                                .isEqualTo("ok    you are billing, with the role writer, restricted to writer@lock:a."),
                        version -> assertThat(version)
                                .startsWith("note  this client has version")
                                .contains("9.9"),
                        cluster -> assertThat(cluster).startsWith("ok    the diagnosis of n1"));
    }

    /** Command lines are visible to all users of a machine. */
    @Test
    void apiKeyNeverAppearsInProcessArguments() throws IOException {
        install("curl", """
                echo "$@" >>"$0.arguments"
                PATH=${PATH#*:} exec curl "$@"
                """);
        Files.writeString(home.resolve("key"), "hf_secret\r\n");

        run("--key-file key queue stats jobs");
        launcher.set("HOLDFAST_KEY", "hf_\"secret\\");
        run("queue stats jobs");

        assertThat(node.requests())
                .extracting(request -> request.header("Authorization"))
                .containsExactly("Bearer hf_secret", "Bearer hf_\"secret\\");
        assertThat(home.resolve("programs/curl.arguments"))
                .content()
                .contains("/queues/jobs")
                .doesNotContain("secret");
    }

    @Test
    void contextStoresTheClusterAndItsApiKey() throws IOException {
        launcher.set("HOLDFAST_URL", "");
        Files.writeString(home.resolve("key"), "hf_one\n");
        try (var other = new RecordingServer()) {
            assertThat(run("context add prod --url " + node.url() + " --key-file key")
                            .output())
                    .isEqualTo("Commands now go to prod.\n");
            run("context add test --url " + other.url());
            assertThat(run("context list"))
                    .isEqualTo(new Outcome(0, "* prod  " + node.url() + "\n  test  " + other.url() + "\n"));

            run("queue stats a");
            run("--context test queue stats b");
            run("--url " + other.url() + " queue stats c");
            run("context use test");
            run("queue stats d");
            run("context remove test");

            assertThat(node.requests()).singleElement().satisfies(request -> {
                assertThat(request.target()).contains("/queues/a/");
                assertThat(request.header("Authorization")).isEqualTo("Bearer hf_one");
            });
            assertThat(other.requests())
                    .hasSize(3)
                    .allSatisfy(request ->
                            assertThat(request.header("Authorization")).isEmpty());
        }
        assertThat(run("context list").output()).isEqualTo("  prod  " + node.url() + "\n");
    }

    @Test
    void contextFileMustBeReadableOnlyByItsOwner() throws IOException {
        run("context add prod --url " + node.url());
        var file = home.resolve("settings/holdfast/prod.context");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");

        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));

        assertThat(run("--context prod status").output()).contains("readable by other users", "chmod 600");
        assertThat(node.requests()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "explode",
                "-x status",
                "-o yaml status",
                "status -o yaml",
                "status n1",
                "who",
                "who a b",
                "why ..",
                "locks a b",
                "unlock job",
                "unlock job --force",
                "unlock job --reason stuck",
                "context",
                "context add --url http://a",
                "context add ../a --url http://a",
                "context add a --url ftp://a",
                "context add a --url",
                "--url http://a --context b status",
                "completion tcsh",
                "backup",
                "backup save",
                "backup restore",
                "doctor now"
            })
    void invalidArgumentsAreUsageErrors(String command) {
        var refused = run(command);

        assertThat(refused.exitCode()).as(refused.output()).isEqualTo(2);
        assertThat(refused.output()).startsWith("holdfast: ").endsWith("See: holdfast help\n");
        assertThat(node.requests()).isEmpty();
    }

    @Test
    void unlockSendsTheReasonUnchanged() {
        node.answers(200, "{\"holders\":1}");

        run("unlock 'a/b $(id)' --force --reason '50% \"stuck\"\n$(id)'");

        assertThat(node.requests()).singleElement().satisfies(request -> {
            assertThat(request.line()).isEqualTo("POST /api/v1/locks/a%2Fb%20%24%28id%29/force-release");
            assertThat(request.body()).startsWith("{\"reason\":\"50% \\\"stuck\\\"\\u000a$(id)\",\"by\":\"");
        });
    }

    @Test
    void backupIsSavedAndVerified() throws IOException {
        node.answers(503, "{\"detail\":\"no leader\"}").answers(200, archive());
        launcher.set("HOLDFAST_URL", node.url() + "," + node.url());

        assertThat(run("backup save 'my backup'"))
                .isEqualTo(new Outcome(
                        0, "Saved the cluster in my backup, " + archive().length() / 1024 + " KB.\n"));
        assertThat(run("backup verify 'my backup'"))
                .isEqualTo(new Outcome(
                        0,
                        "my backup is whole: billing, saved at 2026-12-22T10:00:00Z, with holdfast.data-groups=3.\n"));

        assertThat(run("backup inspect 'my backup'").output().lines())
                .hasSizeGreaterThan(2)
                .anyMatch(line -> line.startsWith("coordination  "));
        assertThat(run("backup restore 'my backup'").output()).contains("  holdfast.restore=/path/to/my backup\n");

        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(home.resolve("my backup"))))
                .isEqualTo("rw-------");
        assertThat(run("backup save 'my backup'").output()).contains("choose another file name");
    }

    @Test
    void truncatedOrDamagedBackupIsRejected() throws IOException {
        Files.writeString(home.resolve("short"), archive().substring(0, 2_048));
        Files.writeString(home.resolve("altered"), archive().replace("locks", "socks"));
        Files.writeString(home.resolve("text"), "a shopping list");

        assertThat(run("backup verify short").output()).contains("is truncated");
        assertThat(run("backup restore short").exitCode()).isOne();
        assertThat(run("backup verify altered").output()).contains("coordination/snapshot failed verification");
        assertThat(run("backup verify text").output()).contains("is not a backup");
        assertThat(run("backup verify missing")).isEqualTo(new Outcome(1, "holdfast: cannot read the file missing\n"));
    }

    /** The stub prints certificate details in the format of {@code curl -v}. */
    @ParameterizedTest
    @CsvSource({
        "Mar 24 12:00:00 2099 GMT, ok    the certificate of https://n1 expires in 2",
        "Jan  2 12:00:00 2024 GMT, WRONG the certificate of https://n1 expires in -"
    })
    void doctorReportsCertificateExpiry(String end, String expected) throws IOException {
        install("curl", """
                case "$*" in *readyz*) ;; *) printf '{}\\n200'; exit ;; esac
                echo '*  expire date: %s' >&2
                printf 'HTTP/1.1 200 \\r\\nDate: %%s\\r\\n' "$(LC_ALL=C date -u '+%%a, %%d %%b %%Y %%H:%%M:%%S GMT')"
                """.formatted(end));
        launcher.set("HOLDFAST_URL", "https://n1");

        assertThat(run("doctor").output().lines())
                .startsWith("ok    https://n1 is reachable, and its clock matches the local clock")
                .anyMatch(line -> line.startsWith(expected));
    }

    /** The restoring node has restarted, and no longer has the state of the restore. */
    @Test
    void restoreFailsWhenItsNodeHasRestarted() {
        node.answers(202, "{\"node\":\"n1\"}").answers(200, "{\"node\":\"n1\",\"state\":\"waiting\"}");

        var ended = run("restore");

        assertThat(ended.exitCode()).isEqualTo(1);
        assertThat(ended.output()).contains("run it again to continue");
    }

    @Test
    void aRefusedBackupLeavesNoFile() throws IOException {
        node.answers(403, "{\"detail\":\"this needs the role admin\"}");

        assertThat(run("backup save file"))
                .isEqualTo(new Outcome(77, "holdfast: nothing was saved: this needs the role admin\n"));
        try (var files = Files.list(home)) {
            assertThat(files).noneMatch(path -> path.getFileName().toString().startsWith("file"));
        }
    }

    private static String archive() throws IOException {
        var out = new ByteArrayOutputStream();
        var writer = new ArchiveWriter(
                out, new ArchiveDescription(ArchiveDescription.FORMAT, "billing", "c1", "2026-12-22T10:00:00Z", 3));
        var content = "locks and sessions".getBytes(StandardCharsets.US_ASCII);
        writer.add("coordination/snapshot", content.length, new ByteArrayInputStream(content));
        writer.finish();
        return out.toString(StandardCharsets.US_ASCII);
    }

    @Test
    void bashCompletesCommandsAndNames() {
        var complete = "eval \"$(cli/holdfast completion bash)\"; holdfast() { cli/holdfast \"$@\"; };"
                + " COMP_LINE=%s; COMP_POINT=${#COMP_LINE}; _holdfast; printf '%%s\\n' \"${COMPREPLY[@]}\"";
        node.answers(200, "{\"queues\":[{\"queue\":\"a:b c\"},{\"queue\":\"a:$(id)\"}]}");

        assertThat(launcher.shell(TIMEOUT, complete.formatted("'holdfast sem'")).output())
                .isEqualTo("semaphores\n");
        assertThat(launcher.shell(TIMEOUT, complete.formatted("'holdfast queue re'"))
                        .output())
                .isEqualTo("receive\nresume\nredrive\nretry\n");
        assertThat(launcher.shell(TIMEOUT, complete.formatted("'holdfast queue stats a:'"))
                        .output())
                .isEqualTo("b\\ c\n\\$\\(id\\)\n");
    }

    /** Replaces a program with a stub script at the front of the launcher's PATH. */
    private void install(String program, String script) throws IOException {
        var file = Files.createDirectories(home.resolve("programs")).resolve(program);
        Files.writeString(file, "#!/bin/sh\n" + script);
        assertThat(file.toFile().setExecutable(true)).isTrue();
        launcher.set("PATH", file.getParent() + ":" + System.getenv("PATH"));
    }

    private Outcome run(String arguments) {
        return launcher.shell(TIMEOUT, PROGRAM + arguments);
    }

    /** The commands that the help lists, without their arguments. */
    static List<String> commands(String help) {
        var commands = Pattern.compile("(?m)^  holdfast((?: [a-z]+(?= |$))+?)(?:  | [^a-z]|$)")
                .matcher(help)
                .results()
                .map(found -> found.group(1).strip())
                .distinct()
                .toList();
        assertThat(commands).hasSizeGreaterThan(40);
        return commands;
    }

    @Test
    void helpExplainsHowToSendJsonFromStandardInput() {
        for (var command : List.of("queue send", "topic publish")) {
            assertThat(run(command + " --help").output()).contains("standard input", "--type application/json");
        }
    }

    @Test
    void helpNeverRunsACommandAndAnUnknownOptionIsNeverAName() {
        for (var command : commands(run("help").output())) {
            for (var asked : List.of(command + " --help", command + " name -h", "help " + command)) {
                var shown = run(asked);
                assertThat(shown.exitCode()).as(asked).isZero();
                assertThat(shown.output())
                        .as(asked)
                        .contains("holdfast " + command)
                        .doesNotContain("Exit codes");
            }
            var refused = run(command + " --misspelt");
            assertThat(refused.exitCode()).as(command).isEqualTo(2);
            assertThat(refused.output()).as(command).contains("unknown option '--misspelt'");
        }

        assertThat(node.requests()).isEmpty();
        assertThat(home.resolve("--help")).doesNotExist();
    }

    @Test
    void createWithoutSettingsLeavesAnExistingQueueAlone() {
        node.answers(412, "{}").answers(200, "{}");

        assertThat(run("queue create jobs"))
                .isEqualTo(new Outcome(0, "jobs exists already, and keeps its settings.\n"));
        assertThat(node.requests().getFirst().header("If-none-match")).isEqualTo("*");
    }

    @Test
    void aRedriveThatMatchesNothingFails() {
        node.answers(202, "{\"task\":\"t\"}").answers(200, "{\"state\":\"COMPLETED\",\"total\":4,\"redriven\":0}");

        var redriven = run("queue redrive jobs java.sql");

        assertThat(redriven.exitCode()).isEqualTo(1);
        assertThat(redriven.output()).contains("none of the 4 dead messages");
    }

    @ParameterizedTest
    @ValueSource(strings = {"status", "cache get users alice"})
    void anUntrustedCertificateIsReportedWithoutARetry(String command) throws IOException {
        install("curl", "echo call >>\"$0.calls\"; exit 60");

        assertThat(run(command).output()).contains("untrusted or expired certificate", "--ca");
        assertThat(home.resolve("programs/curl.calls")).hasContent("call");
    }

    @ParameterizedTest
    @CsvSource({
        "certificate problem: unable to get local issuer certificate, specify its CA",
        "certificate problem: certificate has expired, has expired: create a new one",
        "certificate problem: certificate is not yet valid, is not yet valid: correct the clock",
        "no alternative certificate subject name matches target host name, is for another host name"
    })
    void doctorNamesWhyACertificateIsRejected(String error, String expected) throws IOException {
        install("curl", "echo '* SSL: " + error + "' >&2; exit 60");

        assertThat(run("doctor").output()).contains(expected);
    }
}
