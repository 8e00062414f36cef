package io.holdfast.queue.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.queue.QueueLimits;
import io.holdfast.web.EdgeTest;
import io.holdfast.web.Http;
import io.holdfast.web.InMemoryCoordinationGroup;
import java.net.http.HttpRequest;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.web.server.LocalServerPort;

/** Tests the operations on single message groups and messages over HTTP. */
@EdgeTest
class GroupManagementTest {

    private final QueueCalls api;

    GroupManagementTest(@Autowired InMemoryCoordinationGroup consensus, @LocalServerPort int port) {
        consensus.lead();
        api = new QueueCalls(port);
    }

    private Http.Answer send(String group) {
        return api.post("queues/$q/messages?group=" + group, "1");
    }

    private List<String> receive(String field) {
        return api.post("queues/$q/receive", "{'max':100}").json().findValuesAsString(field);
    }

    private List<String> groups(String query, String field) {
        return api.get("queues/$q/groups?" + query).findValuesAsString(field);
    }

    private String deadLetter(String group) {
        var id = send(group).string("id");
        api.post("queues/$q/receipts/" + receive("receipt").getFirst() + "/dead", "{}");
        return id;
    }

    private Http.Answer redrive(String... ids) {
        return api.post("queues/$q/redrive", "{'ids':['" + String.join("','", ids) + "']}");
    }

    @Test
    void pauseHoldsBackOnlyItsGroupAndOutlivesItsMessages() {
        api.put("q", "{'shards':3}");
        send("a");

        assertThat(api.post("queues/$q/pause", "{'group':'a'}").string("group")).isEqualTo("a");

        assertThat(send("a").code()).isEqualTo("queue-paused");
        assertThat(send("b").status()).isEqualTo(201);
        assertThat(receive("group")).containsExactly("b");
        assertThat(groups("paused=true", "waitReason")).containsExactly("group-paused");
        api.post("queues/$q/purge", "{'group':'a'}");
        api.post("queues/$q/resume", "{}");
        assertThat(groups("paused=true", "group")).containsExactly("a");
        api.post("queues/$q/resume", "{'group':'a'}");
        send("a");
        assertThat(receive("group")).containsExactly("a");
        assertThat(groups("paused=true", "group")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"application/x-www-form-urlencoded, {}", "text/plain, {}", "text/plain, ''", "application/json, ' '"})
    void resumeAcceptsAnEmptyBodyOfAnyType(String type, String body) {
        api.put("q", "{}");
        var request = api.http.request(api.expand("/api/v1/queues/$q/resume"), "Content-Type", type);

        assertThat(api.http
                        .send(request.POST(HttpRequest.BodyPublishers.ofString(body)))
                        .status())
                .isEqualTo(200);
    }

    @Test
    void pausedGroupsArePaginated() {
        api.put("q", "{}");
        List.of("c", "a", "b").forEach(group -> api.post("queues/$q/pause", "{'group':'" + group + "'}"));

        var cursor = groups("paused=true&limit=2", "cursor").getFirst();

        assertThat(groups("paused=true&cursor=" + cursor, "group")).containsExactly("c");
    }

    @Test
    void fullGroupRejectsOnlyItsOwnGrowth() {
        assertThat(api.put("q", "{'shards':3,'groupMessagesMax':2}").string("groupMessagesMax"))
                .isEqualTo("2");
        var dead = deadLetter("a");
        send("a");

        var rejection = send("a");

        assertThat(rejection.code()).isEqualTo("queue-full");
        assertThat(rejection.string("scope")).isEqualTo("group");
        assertThat(send("b").status()).isEqualTo(201);
        assertThat(redrive(dead).status()).isEqualTo(200);
        assertThat(api.post("queues/$q/purge", "{'group':'a'}").string("purged"))
                .isEqualTo("2");
        assertThat(api.peek("q", "/group")).containsExactly("b");
        assertThat(send("a").status()).isEqualTo(201);
    }

    @Test
    void largestGroupIsFoundAndPurgedBeyondOneScan() {
        api.put("q", "{}");
        List.of("z", "z", "z", "a0").forEach(this::send);
        for (int from = 0; from < QueueLimits.SCAN_MAX; from += 100) {
            var messages = IntStream.range(from, from + 100)
                    .mapToObj("{'body':1,'group':'a%d'}"::formatted)
                    .toList();
            api.post("queues/$q/messages/batch", "{'messages':" + messages + "}");
        }

        assertThat(groups("sort=-ready&limit=3", "group")).containsExactly("z", "a0", "a1");
        assertThat(api.post("queues/$q/purge", "{'group':'z'}").string("purged"))
                .isEqualTo("3");
    }

    @Test
    void sortByMessagesCountsDelayedOnesInEveryShard() {
        api.put("q", "{'shards':2}");
        List.of("a", "a", "b", "b", "c", "c", "d", "d").forEach(this::send);
        for (int i = 0; i < 3; i++) {
            api.post("queues/$q/messages?group=later&delay=1h", "1");
        }

        assertThat(groups("sort=-ready&limit=1", "group")).containsExactly("a");
        assertThat(groups("sort=-messages&limit=1", "group")).containsExactly("later");
    }

    @Test
    void redriveByIdsTouchesOnlyTheListedDeadLetters() {
        api.put("q", "{'shards':3}");
        var dead = Stream.of("a", "b", "c", "d").map(this::deadLetter).toList();
        var ready = send("e").string("id");

        var answer = redrive(dead.get(0), ready, dead.get(1), "9-1", dead.get(2));

        assertThat(answer.string("redriven")).isEqualTo("3");
        assertThat(answer.json().findValuesAsString("id")).containsExactly(ready, "9-1");
        assertThat(answer.json().findValuesAsString("code")).containsExactly("message-not-dead", "message-unknown");
        assertThat(api.get("queues/$q/messages?state=dead").findValuesAsString("id"))
                .containsExactly(dead.get(3));
        assertThat(redrive(ready).status()).isEqualTo(409);
        assertThat(redrive("9-1").status()).isEqualTo(404);
    }

    @Test
    void retriedRedriveIsReplayed() {
        api.put("q", "{}");
        var body = "{'ids':['" + deadLetter("a") + "']}";
        var first = api.post("queues/$q/redrive", body, "Idempotency-Key", api.prefix);

        assertThat(api.post("queues/$q/redrive", body, "Idempotency-Key", api.prefix)
                        .text())
                .isEqualTo(first.text());
    }

    @Test
    void deadLetterStaysDeadWhileItsIdIsHeld() {
        api.put("q", "{'deduplicationMode':'pending'}");
        var dead = deadLetter("a&deduplicationId=x");
        send("a&deduplicationId=x");

        assertThat(redrive(dead).code()).isEqualTo("deduplication-id-held");
    }

    @Test
    void zeroDelayEndsADelayAndABackoff() {
        api.put("q", "{'backoff':'1h'}");
        var failed = send("a").string("id");
        api.post("queues/$q/receipts/" + receive("receipt").getFirst() + "/fail", "{}");
        var delayed = send("b&delay=1h").string("id");

        List.of(failed, delayed).forEach(id -> reschedule(id, "{'delay':'0s'}"));

        assertThat(receive("id")).containsExactly(failed, delayed);
    }

    private void reschedule(String id, String json) {
        var request = api.http
                .request(api.expand("/api/v1/queues/$q/messages/" + id), "Content-Type", "application/json")
                .method("PATCH", HttpRequest.BodyPublishers.ofString(api.expand(json)));
        assertThat(api.http.send(request).status()).isEqualTo(200);
    }

    @Test
    void priorityAppliesOnlyWithinAnUnorderedGroup() {
        api.put("q", "{'groupConcurrency':8}");
        var ids = Stream.of("b", "a", "a&priority=5", "a")
                .map(group -> send(group).string("id"))
                .toList();
        reschedule(ids.get(3), "{'priority':9}");

        assertThat(receive("id")).containsExactly(ids.get(0), ids.get(3), ids.get(2), ids.get(1));
    }

    @Test
    void orderedSubscriberRejectsAPriorityUnlessItSkips() {
        api.put("q", "{'topic':'$t','groupConcurrency':8}");
        api.put("listener", "{'topic':'$t','whenFull':'skip'}");
        assertThat(api.post("topics/$t/messages?group=a&priority=5", "1").string("queues"))
                .isEqualTo("2");
        api.put("ordered", "{'topic':'$t'}");

        assertThat(api.post("topics/$t/messages?group=a&priority=5", "1").detail())
                .contains(api.expand("$ordered"), "groupConcurrency");
        assertThat(api.peek("q", "/priority")).containsExactly("5");
        assertThat(api.peek("listener", "/priority")).containsExactly("0");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            redrive | {'ids':[]}                         | 1 to 100
            redrive | {'ids':['x']}                      | message id
            redrive | {'ids':[null]}                     | ids
            redrive | {'ids':'0-1'}                      | ids
            redrive | {'ids':['0-1','0-01']}             | twice
            redrive | {'ids':['0-1'],'reason':'x'}       | excludes
            purge   | {'group':''}                       | length of a group
            purge   | {'group':['a']}                    | group
            purge   | {'group':'a','upTo':['0-1','1-1']} | this group
            pause   | {'group':''}                       | length of a group
            resume  | {'group':''}                       | length of a group
            resume  | {'send':true}                      | send
            """)
    void invalidRequestNamesTheCauseAndChangesNothing(String operation, String body, String cause) {
        api.put("q", "{'shards':2}");
        deadLetter("a");

        var answer = api.post("queues/$q/" + operation, body);

        assertThat(answer.status()).isEqualTo(400);
        assertThat(answer.detail()).contains(cause);
        assertThat(api.stat("q", "/dead")).isEqualTo("1");
        assertThat(send("a").status()).isEqualTo(201);
    }

    @ParameterizedTest
    @ValueSource(strings = {"sort=size", "sort=-ready&paused=true", "paused=maybe"})
    void invalidListingIsRejected(String query) {
        api.put("q", "{}");

        assertThat(groups(query, "code")).containsExactly("bad-request");
    }
}
