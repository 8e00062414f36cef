package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.core.FeatureBound;
import io.holdfast.fixture.Launcher;
import io.holdfast.fixture.Launcher.Outcome;
import io.holdfast.fixture.RecordingServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;

/** Runs the commands that {@code doctor} prints, as if a user had pasted them into a shell. */
@DisabledOnOs(OS.WINDOWS)
class SuggestedCommandsTest {

    private static final JsonMapper MAPPER = JsonMapper.shared();
    private static final String UNPRINTABLE = "[\\p{Cc}\\u2028-\\u202e&&[^\\n]]";

    @TempDir
    private Path home;

    private Launcher launcher;
    private RecordingServer node;

    @BeforeEach
    void start() throws IOException {
        node = new RecordingServer();
        launcher = new Launcher(home);
    }

    @AfterEach
    void stop() {
        node.close();
    }

    static Stream<String> groups() {
        return Stream.of(
                "it's \"a\" b",
                "$(touch made) `touch made`; touch made",
                "'; touch made; '",
                "\\'; touch made #\\",
                "* ~ {a,b} !! $HOME & %s \\n \\0000 \\c",
                "a\nWRONG forged\nok    forged",
                "\n1\r\t\b\f\0337\033[2J\177\037\001",
                "\u009b2J \u0085 \u2028WRONG \u202e",
                "Müller 😀",
                " ",
                "a=b",
                "--",
                "-h",
                "--help",
                "-o",
                "--output",
                "--url=elsewhere");
    }

    @ParameterizedTest(name = "group {index}")
    @MethodSource("groups")
    void groupStaysTextAndReachesTheServerUnchanged(String group) throws IOException {
        launcher.set("LC_ALL", "C.UTF-8");
        var report = report(doctor(), group, List.of("queue", "resume", "--group=" + group, "json"));

        var pasted = paste(report.getLast());

        assertThat(report).hasSize(2);
        assertThat(report.getFirst()).startsWith("warn  The group ");
        assertThat(String.join("\n", report)).doesNotContainPattern(UNPRINTABLE);
        assertThat(pasted.exitCode()).as(pasted.output()).isZero();
        assertThat(pasted.output()).hasLineCount(1).doesNotContainPattern(UNPRINTABLE);
        assertThat(node.requests()).singleElement().satisfies(request -> {
            assertThat(request.line()).isEqualTo("POST /api/v1/queues/json/pause");
            assertThat(MAPPER.readTree(request.body()).path("group").asString()).isEqualTo(group);
        });
        assertThat(home.resolve("made")).doesNotExist();
    }

    @ParameterizedTest(name = "group {index}")
    @ValueSource(strings = {"acme\n", "acme\0x"})
    void commandThatWouldSelectAnotherGroupIsNotShown(String group) {
        var report = report(doctor(), group, List.of("queue", "resume", "--group=" + group, "q"));

        assertThat(report).hasSize(2).last().asString().startsWith("      # The command line cannot express");
    }

    /** The forms that the server's rules emit. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            queue resume q               | POST /api/v1/queues/q/resume
            queue resume -- --help       | POST /api/v1/queues/--help/resume
            queue resume --group=g -- -q | POST /api/v1/queues/-q/pause
            queue redrive q              | POST /api/v1/queues/q/redrive
            queue redrive -- --url       | POST /api/v1/queues/--url/redrive
            queue redrive -- --          | POST /api/v1/queues/--/redrive
            queue groups -- -o           | GET /api/v1/queues/-o/groups
            mirror restore               | POST /api/v1/mirror/restore
            keys list                    | GET /api/v1/keys
            locks                        | GET /api/v1/locks
            deadlocks                    | GET /api/v1/deadlocks
            load                         | GET /api/v1/cluster/load
            verify                       | POST /api/v1/cluster/verify
            """)
    void commandOfAFindingSendsItsRequest(String command, String request) throws IOException {
        paste(report(doctor(), "g", List.of(command.split(" "))).getLast());

        assertThat(node.requests().getFirst().line()).startsWith(request);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            cli/holdfast --url @ --key-file 'a key' doctor             | cli/holdfast --url @ --key-file 'a key'
            cli/holdfast doctor --url=@ --ca 'a key' --output table    | cli/holdfast --url @ --ca 'a key'
            cli/holdfast --context prod doctor                         | cli/holdfast --context prod
            HOLDFAST_URL=@ HOLDFAST_KEY=hf_secret cli/holdfast doctor  | cli/holdfast --url @
            ./holdfast --context prod doctor                           | ./holdfast --context prod
            holdfast --context prod doctor                             | holdfast --context prod
            sh 'a copy' --context prod doctor                          | bash 'a copy' --context prod
            """)
    void commandRepeatsTheProgramAndTheChoiceOfCluster(String call, String start) throws IOException {
        launcher.set("PATH", home.resolve("cli") + ":" + System.getenv("PATH"));
        Files.writeString(home.resolve("a key"), "hf_secret");
        Files.copy(home.resolve("cli/holdfast"), home.resolve("a copy"));
        try (var other = new RecordingServer()) {
            shell("holdfast context add other --url %s; holdfast context add prod --url %s"
                    .formatted(other.url(), node.url()));
            var command = report(call.replace("@", node.url()), "g", List.of("queue", "resume", "q"))
                    .getLast();

            assertThat(command.strip()).isEqualTo(start.replace("@", node.url()) + " queue resume q");
            assertThat(paste(command)).isEqualTo(new Outcome(0, "Resumed q.\n"));
            assertThat(node.requests()).hasSize(1);
            assertThat(other.requests()).isEmpty();
        }
    }

    private String doctor() {
        return "cli/holdfast --url " + node.url() + " doctor";
    }

    /** Returns the lines that follow the client's own checks, for one finding about a group. */
    private List<String> report(String call, String group, List<String> command) {
        var finding = Map.of(
                "code",
                "c",
                "severity",
                "warning",
                "summary",
                "The group " + group,
                "remedy",
                "R.",
                "command",
                command);
        node.answers(200, "")
                .answers(200, "{\"featureLevel\":" + FeatureBound.CURRENT + "}")
                .answers(200, "{}")
                .answers(200, MAPPER.writeValueAsString(Map.of("status", "warning", "findings", List.of(finding))));
        var checked = shell(call);
        assertThat(checked.exitCode()).as(checked.output()).isZero();
        assertThat(node.requests()).hasSize(4);
        return checked.output().lines().skip(3).toList();
    }

    /** Uses a file, because the JVM encodes the arguments of a process according to its locale. */
    private Outcome paste(String line) throws IOException {
        Files.writeString(home.resolve("pasted"), line);
        return shell("bash pasted");
    }

    private Outcome shell(String line) {
        return launcher.shell(Duration.ofSeconds(60), line);
    }
}
