package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.holdfast.cli.RecordingServer.Request;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands for queues, schedules, topics and caches pass names, filters and bodies on unchanged, or refuse them. */
class ResourceArgumentsTest extends CommandTest {

    /** Contains characters that are special in a path, a query, JSON or a shell. */
    private static final String NAME = "a/b 50% %20 \"q\" \\ {x,y}[1-2] ü?&#";

    private static final String ENCODED =
            "a%2Fb%2050%25%20%2520%20%22q%22%20%5C%20%7Bx%2Cy%7D%5B1-2%5D%20%C3%BC%3F%26%23";

    private static final String JSON = "\"a/b 50% %20 \\\"q\\\" \\\\ {x,y}[1-2] ü?&#\"";

    /** An encoded blank in a path or a query, or a blank string in JSON. */
    private static final Pattern BLANK_FILTER = Pattern.compile("[/=](%0A|%0D|%20)|[:\\[]\"( |\\\\[nr])*\"");

    @ParameterizedTest
    @CsvSource({
        "queue create,   PUT    /api/v1/queues/%s",
        "queue stats,    GET    /api/v1/queues/%s/stats",
        "queue peek,     GET    /api/v1/queues/%s/messages?limit=100&state=all",
        "queue redrive,  POST   /api/v1/queues/%s/redrive",
        "queue purge,    POST   /api/v1/queues/%s/purge",
        "queue list,     GET    /api/v1/queues?limit=500&prefix=%s&cursor=",
        "cache create,   PUT    /api/v1/caches/%s",
        "cache stats,    GET    /api/v1/caches/%s/stats",
        "cache purge,    POST   /api/v1/caches/%s/clear"
    })
    void nameIsPercentEncodedInThePath(String command, String request) {
        run(command + " '" + NAME + "'");

        assertThat(node.requests())
                .first()
                .extracting(Request::line)
                .isEqualTo(request.replaceAll(" +", " ").replace("%s", ENCODED));
    }

    @ParameterizedTest
    @ValueSource(strings = {"get", "put", "delete", "line"})
    void entryKeyIsPercentEncodedInThePath(String command) {
        run("cache", command, "users", NAME);

        assertThat(node.requests())
                .singleElement()
                .satisfies(
                        request -> assertThat(request.target()).startsWith("/api/v1/caches/users/entries/" + ENCODED));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "queue delete a b --yes",
                "queue delete a --yes=no",
                "queue delete .. --yes",
                "queue pause a --only both",
                "queue pause a --for",
                "queue pause a --for 0s",
                "queue pause a --for 1s --for 2s",
                "queue purge a --group ''",
                "queue purge .",
                "queue purge ..",
                "queue retry a",
                "queue set a ttl=1h",
                "queue set a {}",
                "queue send a --type 'text/plain\nX-More: 1' x",
                "cache delete a key --yes",
                "cache delete a --yes key",
                "cache delete a ''",
                "cache delete a .",
                "cache delete a ..",
                "cache delete a -y",
                "cache delete a --prefix '' --yes",
                "cache delete a key --prefix k --yes",
                "cache delete a --prefix k",
                "cache purge a -y",
                "cache put a k --tag '' v",
                "cache put a k --tag 'a\nX-More: 1' v",
                "cache put a k --type 'text/plain\nX-More: 1' v",
                "schedule create q s body",
                "schedule create q s --cron 0 2 body",
                "schedule create q s --every 1h --priority high body",
                "schedule create q s --every 1h -",
                "schedule delete q .. --yes",
                "topic describe ''",
                "definitions export file",
                "mirror explode",
                "restore file"
            })
    void invalidArgumentsSendNoRequest(String command) {
        var refused = run(command);

        assertThat(refused.exitCode()).as(refused.output()).isEqualTo(2);
        assertThat(node.requests()).isEmpty();
    }

    /** Each command is refused, or its request contains the filter, which the server then checks. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "queue purge q --group @",
                "queue purge q --group=@",
                "queue purge q @",
                "queue purge q --group g @",
                "queue redrive q @",
                "queue retry q @",
                "queue pause q --group @",
                "queue pause q --for @",
                "queue pause q --only @",
                "queue resume q --group @",
                "cache delete c @",
                "cache delete c --yes --prefix @",
                "cache purge c @",
                "schedule delete q @ --yes"
            })
    void blankFilterNeverWidensADestructiveCommand(String command) {
        for (var blank : List.of("", "\n", "\n\n", "\r\n", " ")) {
            node.answers(400, "{}");

            var outcome = run(command.replace("@", "'" + blank + "'"));

            assertThat(outcome.exitCode()).isNotZero();
            assertThat(node.requests())
                    .as("filter '%s'", blank)
                    .allMatch(request -> BLANK_FILTER
                            .matcher(request.target() + request.body())
                            .find());
        }
    }

    @Test
    void filterFromALineOfAFileSelectsItsGroup() {
        run("queue purge q --group 'acme\n'");

        assertThat(node.requests().getFirst().body()).isEqualTo("{\"group\":\"acme\"}");
    }

    @Test
    void doubleDashEndsTheOptions() {
        assertThat(run("queue send jobs -x").output()).contains("with a dash after --");
        assertThat(run("cache put users x -x").output()).contains("with a dash after --");
        assertThat(node.requests()).isEmpty();

        run("queue send jobs -- --ttl");
        run("queue send jobs -5");
        run("cache put users -1 -- --ttl");
        run("cache get -- -c -k");

        assertThat(node.requests())
                .extracting(Request::line, Request::body)
                .containsExactly(
                        tuple("POST /api/v1/queues/jobs/messages", "--ttl"),
                        tuple("POST /api/v1/queues/jobs/messages", "-5"),
                        tuple("PUT /api/v1/caches/users/entries/-1", "--ttl"),
                        tuple("GET /api/v1/caches/-c/entries/-k", ""));
    }

    @Test
    void argumentBeginningWithAnAtSignIsNotReadAsAFile() throws IOException {
        var argument = "@" + Files.writeString(home.resolve("file"), "{}");

        run("queue", "create", "jobs", argument);

        assertThat(node.requests()).singleElement().extracting(Request::body).isEqualTo(argument);
    }

    @Test
    void jsonStringsPreserveQuotesAndNewlines() {
        node.answers(400, "{}");

        run("queue", "redrive", "jobs", "no \"order\"\n\\");
        run("cache", "purge", "users", NAME, "b");

        assertThat(node.requests())
                .extracting(Request::body)
                .containsExactly("{\"reason\":\"no \\\"order\\\"\\n\\\\\"}", "{\"tags\":[" + JSON + ",\"b\"]}");
    }

    @Test
    void listOfNamesHasALineForEachItemOfAllPages() {
        node.answers(200, "{\"queues\":[{\"queue\":\"a\"},{\"queue\":%s}],\"cursor\":\"x y\"}".formatted(JSON))
                .answers(200, "{\"queues\":[{\"queue\":\"z\"}],\"cursor\":null}");

        assertThat(run("queue list").output()).isEqualTo("a\n" + NAME + "\nz\n");
        assertThat(node.requests().get(1).target()).isEqualTo("/api/v1/queues?limit=500&prefix=&cursor=x%20y");
    }

    @ParameterizedTest
    @ValueSource(strings = {"cache get c k", "queue list", "definitions export"})
    void truncatedResponseIsRetried(String command) {
        node.truncates("{\"queues\":[{\"queue\":\"part\"}", Map.of())
                .answers(200, "{\"queues\":[{\"queue\":\"whole\"}]}");

        var outcome = run(command);

        assertThat(outcome.output()).contains("whole").doesNotContain("part");
        assertThat(outcome.exitCode()).isZero();
        var requests = node.requests();
        assertThat(requests.get(1)).isEqualTo(requests.getFirst());
    }
}
