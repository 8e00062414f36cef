package io.holdfast.cli.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.CommandTest;
import io.holdfast.cli.RecordingServer;
import io.holdfast.cli.core.Document;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the commands that {@code doctor} prints, as if a user had pasted them into a shell. */
@DisabledOnOs(OS.WINDOWS)
class SuggestedCommandsTest extends CommandTest {

    private static final String UNPRINTABLE = "[\\p{Cc}\\u2028-\\u202e&&[^\\n]]";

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
        var report = report("doctor", group, List.of("queue", "resume", "--group=" + group, "json"));

        var pasted = paste(report.getLast());

        assertThat(report).hasSize(2);
        assertThat(report.getFirst()).startsWith("warn  The group ");
        assertThat(String.join("\n", report)).doesNotContainPattern(UNPRINTABLE);
        assertThat(pasted.exitCode()).as(pasted.output()).isZero();
        assertThat(pasted.output()).hasLineCount(1).doesNotContainPattern(UNPRINTABLE);
        assertThat(node.requests()).singleElement().satisfies(request -> {
            assertThat(request.line()).isEqualTo("POST /api/v1/queues/json/pause");
            assertThat(Document.JSON.readTree(request.body()).path("group").asString())
                    .isEqualTo(group);
        });
        assertThat(home.resolve("made")).doesNotExist();
    }

    @ParameterizedTest(name = "group {index}")
    @ValueSource(strings = {"acme\n", "acme\0x"})
    void commandThatWouldSelectAnotherGroupIsNotShown(String group) {
        var report = report("doctor", group, List.of("queue", "resume", "--group=" + group, "q"));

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
        paste(report("doctor", "g", List.of(command.split(" "))).getLast());

        assertThat(node.requests().getFirst().line()).startsWith(request);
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
                .answers(200, "{}")
                .answers(200, "{}")
                .answers(
                        200,
                        Document.JSON.writeValueAsString(Map.of("status", "warning", "findings", List.of(finding))));
        var checked = run(call);
        assertThat(checked.exitCode()).as(checked.output()).isZero();
        assertThat(node.requests()).hasSize(4);
        return checked.output().lines().skip(3).toList();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            --url @ --key-file 'a key' doctor | holdfast --url @ --key-file 'a key'
            doctor --url=@ --output table     | holdfast --url @
            --context prod doctor             | holdfast --context prod
            doctor                            | holdfast --url @
            """)
    void commandRepeatsTheChoiceOfClusterButNotTheKey(String call, String start) throws IOException {
        Files.writeString(home.resolve("a key"), "hf_secret");
        environment.put("HOLDFAST_KEY", "hf_secret");
        try (var other = new RecordingServer()) {
            run("context add other --url " + other.url());
            run("context add prod --url " + node.url());
            var command = report(call.replace("@", node.url()), "g", List.of("queue", "resume", "q"))
                    .getLast();
            environment.remove("HOLDFAST_URL");

            assertThat(command.strip()).isEqualTo(start.replace("@", node.url()) + " queue resume q");
            assertThat(paste(command)).isEqualTo(new Outcome(0, "Resumed q.\n"));
            assertThat(node.requests()).hasSize(1);
            assertThat(other.requests()).isEmpty();
        }
    }

    /** Runs the words that bash makes of the line. A file avoids the JVM's encoding of arguments. */
    private Outcome paste(String line) throws IOException {
        Files.writeString(home.resolve("pasted"), "holdfast() { printf '%s\\0' \"$@\"; }\n" + line);
        var bash = new ProcessBuilder("bash", "pasted").directory(home.toFile()).start();
        try (var words = bash.getInputStream()) {
            return run(new String(words.readAllBytes(), UTF_8).split("\0"));
        }
    }
}
