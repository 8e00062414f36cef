package io.holdfast.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.fixture.Launcher;
import io.holdfast.fixture.Launcher.Outcome;
import io.holdfast.fixture.RecordingServer;
import io.holdfast.fixture.RecordingServer.Request;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Every command passes its arguments on unchanged, and checks its input before it replaces a file. */
@DisabledOnOs(OS.WINDOWS)
class CommandLineInputTest {

    private static final String TEXT = "-a/b, 50%20 \"q\" \\ $x *?&#+";

    /** The commands that send no text of the user, or only a whole file. */
    private static final Pattern WITHOUT_TEXT = Pattern.compile(
            "status|deadlocks|mirror|restore|load|doctor|verify|version"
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

    /** An encoded blank in a path or a query, or a blank string in JSON. */
    private static final Pattern BLANK_FILTER = Pattern.compile("[/=](%0A|%0D|%20)|[:\\[]\"( |\\\\u000[ad])*\"");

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
    void everyCommandSendsItsArgumentsUnchanged() {
        assertThat(CommandLineTest.commands(run("help").output()))
                .filteredOn(WITHOUT_TEXT.asMatchPredicate().negate())
                .allMatch(command -> CALLS.stream().anyMatch(call -> call.startsWith(command + " ")));
        for (var call : CALLS) {
            var given = new ArrayList<String>();
            var line = Pattern.compile("(x?)@").matcher(call).replaceAll(place -> {
                given.add(place.group(1) + TEXT + given.size());
                return Matcher.quoteReplacement("'" + given.getLast() + "'");
            });
            if (call.matches("(lock|topic listen) .*")) {
                node.answers(201, "{\"session\":\"5e55\"}");
            }
            node.answers(400, "{}");

            var output = run(line).output();

            assertThat(node.requests().stream().flatMap(CommandLineInputTest::texts))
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
    @CsvSource(delimiter = '|', textBlock = """
            rm d/ca-key.pem              | certs d n2                             | without its private key
            rm d/ca.pem                  | certs d n1                             | without its certificate
            cp d/n1-key.pem d/ca-key.pem | certs d n1                             | is the key of d/ca.pem
            true                         | certs d n1 n2,bad_host                 | not a valid host name
            true                         | certs d ca                             | put another name first
            true                         | certs d n1-key                         | put another name first
            echo old >d/b                | backup save d/b                        | already exists
            echo old >d/b.part           | backup save d/b                        | nothing was saved
            echo old >d/b                | backup restore d/b                     | is not a backup
            true                         | context add a --url ftp://a            | must list the nodes
            touch k                      | context add a --url $HOLDFAST_URL --key-file k | no key
            true                         | context use b                          | no context
            """)
    void refusedCommandChangesNoFile(String preparation, String command, String reason) {
        var files = "version; cksum d/* settings/holdfast/*";
        run("certs d n1; cli/holdfast context add a --url $HOLDFAST_URL; " + preparation);
        var before = run(files);
        node.answers(403, "{}");

        var refused = run(command);

        assertThat(refused.exitCode()).isNotZero();
        assertThat(refused.output()).contains(reason);
        assertThat(run(files)).isEqualTo(before).extracting(Outcome::exitCode).isEqualTo(0);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "cache delete c -y",
                "cache purge c -y",
                "cache put c k --tag '' v",
                "queue pause q --for 0s",
                "keys create a reader --ttl ''"
            })
    void argumentThatWouldBeIgnoredIsRefused(String command) {
        assertThat(run(command).exitCode()).isEqualTo(2);
        assertThat(node.requests()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            '[INFO] started [ok]'                       | text/plain
            '[1] [2]'                                   | text/plain
            '{a:1}'                                     | text/plain
            '[01]'                                      | text/plain
            --type text/plain '{}'                      | text/plain
            '{"a\\"]": [-1.5e3, null, {}, "\\\\"], "b":[]}' | application/json
            """)
    void onlyValidJsonIsLabelledAsJson(String arguments, String type) {
        run("queue send q " + arguments);

        assertThat(node.requests().getFirst().header("Content-type")).isEqualTo(type);
    }

    @Test
    void receiveLeavesTheVisibilityToTheQueue() {
        run("queue receive q");

        assertThat(node.requests().getFirst().target()).doesNotContain("visibility");
    }

    @Test
    void setSendsOnlyTheGivenSettings() {
        run("queue set q '{\"ttl\":null}'");

        var request = node.requests().getLast();
        assertThat(request.line()).isEqualTo("PATCH /api/v1/queues/q");
        assertThat(request.body()).isEqualTo("{\"ttl\":null}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"keys list", "keys list -o json"})
    void keysAreListedFromAllPages(String command) {
        node.answers(200, "{\"keys\":[{\"key\":\"k1\"}],\"cursor\":\"c\"}")
                .answers(200, "{\"keys\":[{\"key\":\"k2\"}]}");

        assertThat(run(command).output()).contains("k1", "k2");
    }

    @Test
    void keyFileIsTrimmedAndUtf16IsNamed() throws IOException {
        Files.writeString(home.resolve("key"), "\ufeff\r\n hf_key \r\n");
        run("--key-file key locks");
        assertThat(node.requests().getFirst().header("Authorization")).isEqualTo("Bearer hf_key");

        Files.writeString(home.resolve("key"), "\ufeffhf_key", StandardCharsets.UTF_16LE);
        assertThat(run("--key-file key locks").output()).contains("UTF-16");
    }

    /** Each command is refused, or its request contains the filter, which the server then checks. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "queue purge q --group @", "queue purge q --group=@", "queue purge q @", "queue purge q --group g @",
                        "queue redrive q @",
                "queue retry q @", "queue pause q --group @", "queue pause q --for @", "queue pause q --only @",
                        "queue resume q --group @",
                "cache delete c @", "cache delete c --yes --prefix @", "cache purge c @", "schedule delete q @ --yes"
            })
    void blankFilterNeverWidensADestructiveCommand(String command) {
        for (var blank : List.of("", "\\n", "\\n\\n", "\\r\\n", " ")) {
            int before = node.requests().size();
            node.answers(400, "{}");

            var outcome = run(command.replace("@", "$'" + blank + "'"));

            assertThat(outcome.exitCode()).isNotZero();
            assertThat(node.requests().stream().skip(before))
                    .as("filter '%s'", blank)
                    .allMatch(request -> BLANK_FILTER
                            .matcher(request.target() + request.body())
                            .find());
        }
    }

    @Test
    void filterFromALineOfAFileSelectsItsGroup() {
        run("queue purge q --group $'acme\\n'");

        assertThat(node.requests().getFirst().body()).isEqualTo("{\"group\":\"acme\"}");
    }

    private Outcome run(String arguments) {
        return launcher.shell(Duration.ofSeconds(60), "cli/holdfast " + arguments);
    }
}
