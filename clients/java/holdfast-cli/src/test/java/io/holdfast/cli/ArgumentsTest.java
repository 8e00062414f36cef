package io.holdfast.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.RecordingServer.Request;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what all commands do with their arguments. */
class ArgumentsTest extends CommandTest {

    private static final String TEXT = "-a/b, 50%20 \"q\" \\ $x *?&#+";

    /** The commands that send no text of the user, or only a whole file. */
    private static final Pattern WITHOUT_TEXT = Pattern.compile(
            "status|deadlocks|mirror.*|restore|load|doctor|verify|version"
                    + "|certs|completion|(backup|context|audit) .*|keys (list|mint)|regions (list|clear)|definitions apply");

    /** Each @ stands for a different text with special characters. */
    private static final List<String> CALLS = List.of("""
            locks -- @; who -- @; why -- @; lock x@ --owner @ -- true; unlock --force --reason @ -- @; events -- @
            session list -- @; session describe -- @; session delete --yes -- @; semaphores -- @; elections -- @
            group list -- @; group describe -- @; node remove --yes -- @; regions prefer -- @ @
            queue create -- @; queue set -- @ '{"ttl":"1s"}'; queue list -- @; queue describe -- @; queue receive -- @
            queue send x@ --group @ --id @ --type @ -- @; queue peek x@ -- @; queue message x@ -- @; queue groups -- @
            queue stats -- @; queue pause --for @ -- @; queue resume -- @; queue redrive x@ -- @; queue purge x@ -- @ @
            queue delete --yes -- @; topic publish x@ --subject @ -- @; topic listen x@ -- @ @; topic describe -- @
            cache create -- @; cache set -- @ '{"ttl":"1s"}'; cache list -- @; cache describe -- @; cache keys x@ -- @
            cache view x@ -- @; cache watch x@ -- @; cache get x@ -- @; cache put x@ -- @ @; cache put c k --tag @ --tag @ v
            cache delete x@ -- @; cache delete --yes -- @; cache purge x@ -- @ @; cache line x@ -- @; cache stats -- @
            queue list --search @ --sort @; queue consumers -- @; queue retry x@ -- @ @; queue deliver x@ -- @
            queue pause q --group @; queue resume q --group @; queue purge --group @ -- @; topic list -- @
            schedule create --cron @ --zone @ --group @ --type @ -- @ @ @; schedule list --prefix @ -- @
            schedule describe -- @ @; schedule pause -- @ @; schedule resume -- @ @; schedule run -- @ @
            schedule delete --yes -- @ @; cache delete --yes --prefix @ -- @
            definitions export --prefix @; keys create --ttl @ -- @ @ @; keys revoke -- @""".split("; |\n"));

    @Test
    void everyCommandSendsItsArgumentsUnchanged() {
        assertThat(commands(run("help").output()))
                .filteredOn(WITHOUT_TEXT.asMatchPredicate().negate())
                .allMatch(command -> CALLS.stream().anyMatch(call -> call.startsWith(command + " ")));
        for (var call : CALLS) {
            var given = new ArrayList<String>();
            var line = Pattern.compile("(x?)@").matcher(call).replaceAll(place -> {
                given.add(place.group(1) + TEXT + given.size());
                return Matcher.quoteReplacement("'" + given.getLast() + "'");
            });
            if (call.matches("(lock|topic listen) .*")) {
                node.answers(201, "{\"session\":\"5e55\",\"ttlMillis\":30000}");
            }
            node.answers(400, "{}");

            var output = run(line).output();

            assertThat(node.requests().stream().flatMap(ArgumentsTest::texts))
                    .as("%s: %s", call, output)
                    .containsAll(given)
                    .doesNotContain("--");
        }
    }

    /** The path segments, query values, content type, body and quoted strings of a request, decoded. */
    private static Stream<String> texts(Request request) {
        return Stream.of(
                        Stream.of(request.target().split("[/?&=]")).map(part -> URLDecoder.decode(part, UTF_8)),
                        Stream.of(request.body(), request.header("Content-type")),
                        Pattern.compile("\"((?:[^\"\\\\]|\\\\.)*)\"")
                                .matcher(request.header("Cache-tag") + request.body())
                                .results()
                                .map(quoted -> quoted.group(1).replaceAll("\\\\(.)", "$1")))
                .flatMap(part -> part);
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
                "doctor now",
                "session end",
                "node remove n1",
                "regions prefer",
                "locks --url",
                "lock .. -- true",
                "lock job ls",
                "lock job --",
                "lock a b -- true",
                "lock job --ttl 2h -- true",
                "lock job --min-hold soon -- true",
                "lock job --mode Y -- true",
                "--url ftp://a status"
            })
    void invalidArgumentsAreUsageErrors(String command) {
        var refused = run(command);

        assertThat(refused.exitCode()).as(refused.output()).isEqualTo(2);
        assertThat(refused.output()).startsWith("holdfast: ").endsWith("See: holdfast help\n");
        assertThat(node.requests()).isEmpty();
    }

    /** The commands that the help lists, without their arguments. */
    private static List<String> commands(String help) {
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
    void sharedOptionsMayFollowTheCommandButAreNotTakenFromValues() throws IOException {
        try (var other = new RecordingServer()) {
            run("queue send jobs --ttl=1h --group --ca --url=" + other.url() + " -- --context=x");

            assertThat(other.requests()).singleElement().satisfies(request -> {
                assertThat(request.target()).endsWith("/jobs/messages?ttl=1h&group=--ca");
                assertThat(request.body()).isEqualTo("--context=x");
            });
        }
    }

    @Test
    void outputOptionIsANameAfterTheSeparator() {
        run("cache line -- -o json");
        run("cache purge users -- -o json");

        assertThat(node.requests())
                .extracting(Request::line)
                .containsExactly("GET /api/v1/caches/-o/entries/json/line", "POST /api/v1/caches/users/purge");
    }

    @Test
    void trailingSeparatorDoesNotReplaceStandardInput() {
        setInput("in");

        run("queue send jobs --");

        assertThat(node.requests()).singleElement().extracting(Request::body).isEqualTo("in");
    }

    @Test
    void trailingSeparatorDoesNotWidenAPurge() {
        run("cache purge users --");

        assertThat(node.requests()).singleElement().extracting(Request::body).isEqualTo("{\"tags\":[\"--\"]}");
    }

    @Test
    void versionIsThatOfTheProject() throws IOException {
        assertThat(Path.of("pom.xml"))
                .content()
                .contains("<version>" + run("version").output().strip() + "</version>");
        assertThat(run("version -o table").output()).matches("\\S+ \\((commit \\p{XDigit}+, )?feature level \\d+\\)\n");
    }

    @Test
    void commandsOptionsAndNamesAreCompleted() {
        node.answers(200, "{\"queues\":[{\"queue\":\"a:b c\"},{\"queue\":\"b\"}]}");

        assertThat(run("complete sem").output()).isEqualTo("semaphores\n");
        assertThat(run("complete queue re").output()).isEqualTo("receive\nredrive\nresume\nretry\n");
        assertThat(run("complete lock job --m").output()).isEqualTo("--min-hold\n--mode\n");
        assertThat(run("complete queue stats a:").output()).isEqualTo("a:b c\n");
    }
}
