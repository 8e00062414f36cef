package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.holdfast.fixture.Launcher;
import io.holdfast.fixture.Launcher.Outcome;
import io.holdfast.fixture.RecordingServer;
import io.holdfast.fixture.RecordingServer.Request;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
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

/** The launcher passes user input to the node, and responses to the user, unchanged. */
@DisabledOnOs(OS.WINDOWS)
class LauncherRequestsTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** Contains characters that are special in a path, a query, JSON, a shell, or curl. */
    private static final String NAME = "a/b 50% %20 \"q\" \\ {x,y}[1-2] ü?&#";

    private static final String ENCODED =
            "a%2Fb%2050%25%20%2520%20%22q%22%20%5C%20%7Bx%2Cy%7D%5B1-2%5D%20%C3%BC%3F%26%23";

    private static final String JSON = "\"a/b 50% %20 \\\"q\\\" \\\\ {x,y}[1-2] ü?&#\"";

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

    @ParameterizedTest
    @CsvSource({
        "HOLDFAST_PORT_2=${HOLDFAST_URL##*:} HOLDFAST_URL= ./holdfast queue stats jobs, /api/v1/queues/jobs/stats",
        "HOLDFAST_PORT_2=${HOLDFAST_URL##*:} HOLDFAST_URL= ./holdfast status,           /api/v1/cluster",
        "./holdfast status,                                                             /api/v1/cluster"
    })
    void withoutALocalClusterCommandsReachThePublishedNodes(String command, String path) {
        launcher.shell(TIMEOUT, command);

        assertThat(node.requests()).first().asString().contains(path);
    }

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
        "cache purge,    POST   /api/v1/caches/%s/clear",
        "events,         GET    /api/v1/events?prefix=%s&limit=1",
        "keys revoke,    DELETE /api/v1/keys/%s"
    })
    void nameIsPercentEncodedInThePath(String command, String request) {
        run((command + " NAME").split(" "));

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

    /** The server would resolve "." and ".." as relative path segments, and address the wrong resource. */
    @ParameterizedTest
    @ValueSource(strings = {".", ".."})
    void dotSegmentsAreRejectedAsKeys(String key) {
        assertThat(run("cache", "delete", "users", key).exitCode()).isEqualTo(2);
        assertThat(run("queue", "purge", key).exitCode()).isEqualTo(2);
        assertThat(run("lock", key, "--", "true").exitCode()).isEqualTo(2);
        assertThat(node.requests()).isEmpty();
    }

    @Test
    void aLockOfAnyNameIsHeldWhileACommandRuns() {
        node.answers(201, "{\"session\":\"5e55\"}")
                .answers(202, """
                        {"state":"WAITING","ticket":"7","why":[{"ticket":"8","token":"9"}],"holders":[{"token":"1"}]}""")
                .answers(200, "{\"state\":\"HELD\",\"token\":\"12\",\"holders\":[{\"token\":\"13\"}]}");

        var held = run(
                "lock", NAME, "--owner", NAME, "--", "sh", "-c", "echo \"$HOLDFAST_LOCK is mine: $HOLDFAST_TOKEN\"");

        assertThat(held.output()).isEqualTo(NAME + " is mine: 12\n");
        assertThat(held.exitCode()).isZero();
        var requests = node.requests();
        assertThat(requests)
                .extracting(Request::line)
                .containsExactly(
                        "POST /api/v1/sessions",
                        "POST /api/v1/locks/" + ENCODED + "/acquire?poll=1s",
                        "GET /api/v1/tickets/7?wait=5s",
                        "POST /api/v1/locks/" + ENCODED + "/release",
                        "DELETE /api/v1/sessions/5e55");
        assertThat(requests.get(0).body()).contains("\"name\":" + JSON);
        assertThat(requests.get(1).body()).contains("\"owner\":" + JSON, "\"comment\":\"sh -c echo \\\"$HOLD");
        assertThat(requests.get(3).body()).contains("\"owner\":" + JSON, "\"token\":\"12\"");
    }

    /** The start of the command becomes the lock's comment, and must not end in a partial character. */
    @Test
    void longCommandIsTruncatedInTheLockComment() {
        node.answers(201, "{\"session\":\"5e55\"}").answers(200, "{\"token\":\"12\"}");

        assertThat(run("lock", "job", "--", "true", "a\n" + "ü".repeat(300)).exitCode())
                .isZero();

        assertThat(node.requests().get(1).body()).containsPattern("\"comment\":\"true a ü{90,100}\",");
    }

    /** The exit code depends on the problem code, not on the HTTP status. */
    @ParameterizedTest
    @CsvSource({
        "408, wait-timeout, 75",
        "409, wait-timeout, 75",
        "422, wait-timeout, 75",
        "409, lock-held, 75",
        "403, forbidden, 77"
    })
    void lockTimeoutHasItsOwnExitCode(int status, String code, int exitCode) {
        node.answers(201, "{\"session\":\"5e55\"}")
                .answers(status, "{\"code\":\"%s\",\"detail\":\"not now\"}".formatted(code));

        var refused = run("lock", "job", "--", "echo", "running");

        assertThat(refused.exitCode()).isEqualTo(exitCode);
        assertThat(refused.output()).contains("not now").doesNotContain("running");
    }

    @Test
    void queueSendPassesItsBodyAndOptionsUnchanged() {
        node.answers(201, "{\"id\":\"0-1\",\"duplicate\":false}");

        var sent = run(
                "queue",
                "send",
                "jobs",
                "--id",
                "50% off",
                "--group",
                "a%20b",
                "--delay",
                "5s",
                "--ttl",
                "1h",
                "--priority",
                "3",
                "--",
                "-5");

        assertThat(sent).isEqualTo(new Outcome(0, "0-1\n"));
        assertThat(node.requests()).singleElement().satisfies(request -> {
            assertThat(request.line())
                    .isEqualTo(
                            "POST /api/v1/queues/jobs/messages?deduplicationId=50%25%20off&group=a%2520b&delay=5s&ttl=1h&priority=3");
            assertThat(request.body()).isEqualTo("-5");
            assertThat(request.header("Content-type")).isEqualTo("text/plain");
        });
    }

    @Test
    void duplicateMessageIsReported() {
        node.answers(200, "{\"id\":\"0-1\",\"duplicate\":true}");

        assertThat(run("queue", "send", "jobs", "--id", "7", "x").output())
                .contains("duplicate not sent")
                .endsWith("0-1\n");
    }

    @Test
    void doubleDashEndsTheOptions() {
        assertThat(run("queue", "send", "jobs", "-5").output()).contains("with a dash after --");
        assertThat(run("cache", "put", "users", "x", "-5").output()).contains("with a dash after --");
        assertThat(node.requests()).isEmpty();

        run("queue", "send", "jobs", "--", "--ttl");
        run("cache", "put", "users", "-1", "--", "--ttl");
        run("cache", "get", "--", "-c", "-k");
        run("keys", "create", "--", "-p", "reader", "--rule");

        assertThat(node.requests())
                .extracting(Request::line, Request::body)
                .containsExactly(
                        tuple("POST /api/v1/queues/jobs/messages", "--ttl"),
                        tuple("PUT /api/v1/caches/users/entries/-1", "--ttl"),
                        tuple("GET /api/v1/caches/-c/entries/-k", ""),
                        tuple(
                                "POST /api/v1/keys",
                                "{\"principal\":\"-p\",\"role\":\"reader\",\"rules\":[\"--rule\"]}"));
    }

    /** curl treats a leading @ as a file name. */
    @Test
    void settingsBeginningWithAnAtSignAreNotReadAsAFile() {
        run("queue", "create", "jobs", "@/etc/hostname");

        assertThat(node.requests()).singleElement().extracting(Request::body).isEqualTo("@/etc/hostname");
    }

    @Test
    void multiLineHeaderValueIsRejected() {
        assertThat(run("queue", "send", "jobs", "--type", "text/plain\nX-More: 1", "x")
                        .exitCode())
                .isEqualTo(2);
        assertThat(run("cache", "put", "users", "x", "--type", "text/plain\nX-More: 1", "x")
                        .exitCode())
                .isEqualTo(2);
        assertThat(run("cache", "put", "users", "x", "--tag", "a\nX-More: 1", "x")
                        .exitCode())
                .isEqualTo(2);
        assertThat(node.requests()).isEmpty();
    }

    @Test
    void eachOptionNamesOneTag() {
        run("cache", "put", "users", "x", "--tag", "a b", "--tag", "c", "x");

        assertThat(node.requests())
                .singleElement()
                .extracting(request -> request.header("Cache-tag").strip())
                .isEqualTo("\"a b\" c");
    }

    /** The node parses the duration, so the launcher accepts every format that the API does. */
    @ParameterizedTest
    @CsvSource({"0s, 0s", "500ms, 500ms", "1.5h, 1.5h", "1m 30s, 1m%2030s", "PT30S, PT30S"})
    void cachePutAcceptsEveryTtlFormatOfTheApi(String ttl, String sent) {
        run("cache", "put", "users", "x", "--ttl", ttl, "x");

        assertThat(node.requests())
                .singleElement()
                .extracting(Request::line)
                .isEqualTo("PUT /api/v1/caches/users/entries/x?ttl=" + sent);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "soon", "-5s"})
    void invalidDurationIsRejectedWithoutARequest(String ttl) {
        var refused = run("cache", "put", "users", "x", "--ttl", ttl, "x");

        assertThat(refused.exitCode()).isEqualTo(2);
        assertThat(refused.output()).contains("--ttl must be a duration such as 500ms");
        assertThat(node.requests()).isEmpty();
    }

    @Test
    void jsonStringsPreserveQuotesAndNewlines() {
        run("queue", "redrive", "jobs", "no \"order\"\n\\");
        run("cache", "purge", "users", NAME, "b");

        assertThat(node.requests())
                .extracting(Request::body)
                .containsExactly("{\"reason\":\"no \\\"order\\\"\\u000a\\\\\"}", "{\"tags\":[" + JSON + ",\"b\"]}");
    }

    @Test
    void problemDetailIsPrintedInFull() {
        node.answers(409, """
                {"held":{"detail":"another"},"detail":"\\"job\\" is held by \\\\ and M\\u00fcller \\ud83d\\ude00", "code":"x",
                 "list":[{"detail":"a third"}]}""");

        assertThat(run("queue", "stats", "jobs").output()).isEqualTo("holdfast: \"job\" is held by \\ and Müller 😀\n");
    }

    @Test
    void insufficientStorageIsNotRetried() {
        node.answers(507, "{\"detail\":\"no \\\"room\\\"\"}").answers(507, "{\"detail\":\"no room\"}");

        assertThat(run("queue", "send", "jobs", "x").output())
                .isEqualTo("holdfast: nothing was sent to jobs: no \"room\"\n");
        assertThat(run("queue", "stats", "jobs").output()).isEqualTo("holdfast: no room\n");
        assertThat(node.requests()).hasSize(2);
    }

    @Test
    void noLeaderResponseIsRetriedAndFinallyReported() throws IOException {
        formCluster();
        for (int i = 0; i < 20; i++) {
            node.answers(503, "{\"detail\":\"no leader\"}");
        }

        assertThat(run("node", "list").output()).isEqualTo("holdfast: no leader\n");
        assertThat(node.requests()).hasSizeGreaterThan(1);
    }

    @Test
    void nonProblemErrorIsReportedWithItsStatus() {
        node.answers(404, "<html>not here</html>");

        assertThat(run("queue", "stats", "jobs").output()).isEqualTo("holdfast: the response was HTTP 404\n");
    }

    @Test
    void listsHaveALineForEachItem() {
        var odd = "{\"queue\":%s,\"shards\":1}".formatted(JSON);
        node.answers(200, "{\"queues\":[{\"queue\":\"a\"},%s],\"cursor\":\"x y\"}".formatted(odd))
                .answers(200, "{\"queues\":[{\"queue\":\"z\"}],\"cursor\":null}")
                .answers(200, """
                        {"messages":[
                         {"id":"0-1","state":"dead","attempts":3,"failures":2,"ageMillis":17,"group":"a },{ b",
                          "attributes":{"id":"none"},"reason":"it said \\"no\\"\\nand more"},
                         {"id":"0-2","state":"ready","attempts":0,"failures":0,"ageMillis":5,"group":null}]}""")
                .answers(200, """
                        {"keys":[{"key":"k1","principal":"a \\"b\\"","role":"reader","rules":["writer@lock:a.","reader@*:b."]},
                         {"key":"k2","principal":"c","role":"admin","rules":[]}],"cursor":null}""");

        assertThat(run("queue", "list").output()).isEqualTo("a\n" + NAME + "\nz\n");
        assertThat(run("queue", "peek", "jobs")
                        .output()
                        .lines()
                        .map(line -> line.replaceAll(" +", " ").strip()))
                .containsExactly(
                        "ID STATE ATTEMPTS FAILURES AGE (ms) GROUP",
                        "0-1 dead 3 2 17 a },{ b (it said \"no\" and more)",
                        "0-2 ready 0 0 5");
        assertThat(run("keys", "list").output())
                .isEqualTo("k1  a \"b\"  reader  writer@lock:a.,reader@*:b.\nk2  c  admin  \n");
        assertThat(node.requests().get(1).target()).isEqualTo("/api/v1/queues?limit=500&prefix=&cursor=x%20y");
    }

    @Test
    void nodeListShowsTheClusterMembership() throws IOException {
        formCluster();
        node.answers(200, """
                {"node":"n1","nodes":[
                 {"node":"n1","peer":"n1","role":"LEADER","standing":"VOTER","client":"http://a","state":"ALIVE"},
                 {"node":"n2","peer":"n2.3f9a","role":"FOLLOWER","standing":"JOINING","client":"http://b","state":"SUSPECT"}],
                 "groups":[{"group":"data-0","nodes":["n1"]}]}""");

        assertThat(run("node", "list").output())
                .isEqualTo("n1  voter  leader  alive  n1\nn2  joining  follower  suspect  n2.3f9a\n");
    }

    @Test
    void receivedMessageIsProcessedByACommand() {
        node.answers(200, "say \"it\"", Map.of("Holdfast-Receipt", "r-1", "Holdfast-Message-Id", "0-1"))
                .answers(204, "");

        var done = run(
                "queue",
                "receive",
                NAME,
                "--wait",
                "08s",
                "--",
                "sh",
                "-c",
                "cat; echo \" $HOLDFAST_MESSAGE $HOLDFAST_QUEUE\"");

        assertThat(done).isEqualTo(new Outcome(0, "say \"it\" 0-1 " + NAME + "\n"));
        assertThat(node.requests())
                .extracting(Request::line)
                .satisfiesExactly(
                        line -> assertThat(line)
                                .startsWith("POST /api/v1/queues/" + ENCODED + "/receive?raw=true&wait=08s&"),
                        line -> assertThat(line).isEqualTo("DELETE /api/v1/queues/" + ENCODED + "/receipts/r-1"));
    }

    private void formCluster() throws IOException {
        Files.createDirectories(home.resolve(".holdfast"));
        Files.writeString(home.resolve(".holdfast/cluster"), "nodes=1\nhttp-base=1\npeer-base=1\njoined=\nremoved=\n");
    }

    private Outcome run(String... arguments) {
        var given = List.of(arguments).stream()
                .map(argument -> argument.equals("NAME") ? NAME : argument)
                .toArray(String[]::new);
        return launcher.run(TIMEOUT, given);
    }
}
