package io.holdfast.cli.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.CommandTest;
import io.holdfast.cli.RecordingServer.Request;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the commands that manage and inspect queues. */
class QueueCommandsTest extends CommandTest {

    @Test
    void createWithoutSettingsLeavesAnExistingQueueAlone() {
        node.answers(412, "{}").answers(200, "{}");

        assertThat(run("queue create jobs"))
                .isEqualTo(new Outcome(0, "jobs exists already, and keeps its settings.\n"));
        assertThat(node.requests().getFirst().header("If-none-match")).isEqualTo("*");
    }

    @Test
    void setSendsOnlyTheGivenSettings() {
        run("queue set q '{\"ttl\":null}'");

        var request = node.requests().getLast();
        assertThat(request.line()).isEqualTo("PATCH /api/v1/queues/q");
        assertThat(request.body()).isEqualTo("{\"ttl\":null}");
    }

    @Test
    void setPrintsTheDifferencesInTheUnitsOfARequest() {
        node.answers(200, """
                        {"version":"1","ttlMillis":0,"shards":1,"match":["a"],"rate":{"count":9,"perMillis":1000,"burst":1}}""").answers(200, """
                        {"version":"2","ttlMillis":3600000,"shards":1,"match":["a","b"],"rate":null}""");

        assertThat(run("queue set q '{\"ttl\":\"1h\"}'").output()).isEqualTo("""
                ttl: 0s -> 1h
                match: [a] -> [a,b]
                rate: {count:9,per:1s,burst:1} -> none
                """);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"deduplicationMode":"pending"}                      | {"deduplication":null,"deduplicationMode":"pending"}
            {"deduplicationMode":"pending","deduplication":"1m"} | {"deduplicationMode":"pending","deduplication":"1m"}
            {"deduplicationMode":"window"}                       | {"deduplicationMode":"window"}
            """)
    void pendingModeDropsTheOldWindow(String given, String sent) {
        assertThat(run("queue set q '" + given + "'").exitCode()).isZero();
        assertThat(node.requests().getLast().body()).isEqualTo(sent);
    }

    @Test
    void confirmedDeletionAppliesToTheVersionThatWasDescribed() {
        node.answers(200, "{\"version\":\"7\"}")
                .answers(200, "{\"ready\":2,\"dead\":1}")
                .answers(200, "{\"schedules\":[{\"schedule\":\"s\"}]}");
        isTerminal = true;
        setInput("y\n");

        assertThat(run("queue delete q").output()).contains("q with 3 message(s) and its schedules.", "Deleted q.");
        assertThat(node.requests().getLast().header("If-match")).isEqualTo("\"7\"");
    }

    @Test
    void listRequestsTheCountsThatTheNodeLacks() {
        node.answers(200, """
                {"queues":[{"queue":"a","stats":{"ready":1,"unavailableGroups":[]}},
                           {"queue":"b","stats":{"ready":0,"unavailableGroups":["data-1"]}},
                           {"queue":"c","stats":{"ready":0,"unavailableGroups":["data-2"]}}]}""")
                .answers(200, "{\"queue\":\"b\",\"ready\":7,\"unavailable\":[]}")
                .answers(200, "{\"unavailable\":[0]}");

        assertThat(run("queue list -o table").output().replaceAll(" +", " "))
                .contains("a 1 active\nb 7 active\nc 0 unavailable");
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

    @Test
    void purgeContinuesWhereThePreviousRequestStopped() {
        node.answers(200, "{\"queue\":\"jobs\",\"purged\":5,\"more\":true,\"upTo\":[\"0-1f\",\"2-a\"]}")
                .answers(200, "{\"queue\":\"jobs\",\"purged\":0,\"more\":true,\"upTo\":[\"2-3\"]}")
                .answers(200, "{\"queue\":\"jobs\",\"purged\":1,\"more\":false}")
                .answers(200, "{\"queue\":\"jobs\",\"purged\":1,\"more\":true,\"upTo\":[\"0-1\"]}")
                .answers(200, "{\"queue\":\"jobs\",\"purged\":1,\"more\":false}");

        assertThat(run("queue purge jobs dead").output()).isEqualTo("Forgot 6 messages of jobs.\n");
        assertThat(run("queue purge jobs").output()).isEqualTo("Forgot 2 messages of jobs.\n");
        assertThat(node.requests())
                .extracting(Request::body)
                .containsExactly(
                        "{\"states\":[\"dead\"]}",
                        "{\"states\":[\"dead\"],\"upTo\":[\"0-1f\",\"2-a\"]}",
                        "{\"states\":[\"dead\"],\"upTo\":[\"2-3\"]}",
                        "{}",
                        "{\"upTo\":[\"0-1\"]}");
    }

    @Test
    void peekHasALineForEachMessage() {
        node.answers(200, """
                {"messages":[
                 {"id":"0-1","state":"dead","attempts":3,"failures":2,"ageMillis":17,"group":"a },{ b",
                  "attributes":{"id":"none"},"reason":"it said \\"no\\"\\nand more"},
                 {"id":"0-2","state":"ready","attempts":0,"failures":0,"ageMillis":5,"group":null}]}""");

        assertThat(run("queue peek jobs")
                        .output()
                        .lines()
                        .map(line -> line.replaceAll(" +", " ").strip()))
                .containsExactly(
                        "ID STATE ATTEMPTS FAILURES AGE (ms) GROUP",
                        "0-1 dead 3 2 17 a },{ b (it said \"no\" and more)",
                        "0-2 ready 0 0 5");
    }

    @Test
    void peekForReadingShortensLargeBodiesAndHidesBinaryOnes() {
        node.answers(200, """
                {"messages":[{"id":"0-1","reason":"expired","body":"%s"},{"id":"0-2","body":"AA==","bodyEncoding":"base64"}]}""".formatted("x".repeat(1 << 20)));

        assertThat(run("queue peek jobs -o table").output().replaceAll(" +", " "))
                .endsWith("0-1 expired " + "x".repeat(45) + "...\n0-2 (binary)\n");
    }

    @Test
    void redriveThatMatchesNothingFails() {
        node.answers(202, "{\"task\":\"t\"}")
                .answers(200, "{\"state\":\"RUNNING\"}")
                .answers(200, "{\"state\":\"COMPLETED\",\"total\":4,\"redriven\":0}");

        var redriven = run("queue redrive jobs java.sql");

        assertThat(redriven.exitCode()).isEqualTo(1);
        assertThat(redriven.output()).contains("none of the 4 dead messages");
    }

    @Test
    void retryFailsUnlessAllMessagesAreRedriven() {
        node.answers(200, "{\"redriven\":1,\"skipped\":[{\"id\":\"0-2\",\"code\":\"message-unknown\"}]}");

        assertThat(run("queue retry q 0-1 0-2")).isEqualTo(new Outcome(1, """
                Redrove 1 dead message(s) of q.
                holdfast: not redriven: 0-2 (message-unknown)
                """));
    }
}
