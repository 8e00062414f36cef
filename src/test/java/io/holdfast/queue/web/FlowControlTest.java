package io.holdfast.queue.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.queue.QueueLimits;
import io.holdfast.web.EdgeTest;
import io.holdfast.web.InMemoryCoordinationGroup;
import io.holdfast.web.ReplicaDataGroups;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.web.server.LocalServerPort;

/** Tests limits on delivery, and pauses, over HTTP. */
@EdgeTest
class FlowControlTest {

    private final QueueCalls api;
    private final ReplicaDataGroups groups;

    FlowControlTest(
            @Autowired InMemoryCoordinationGroup consensus,
            @Autowired ReplicaDataGroups groups,
            @LocalServerPort int port) {
        consensus.lead();
        this.groups = groups;
        api = new QueueCalls(port);
    }

    private void pass(Duration time) {
        IntStream.range(0, groups.count()).forEach(group -> groups.group(group).pass(time));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {'match':['a']}                            | add "topic"
            {'topic':'t','match':['a*']}               | whole words
            {'topic':'t','match':['a..b']}             | single dots
            {'topic':'t','whenFull':'drop'}            | whenFull
            {'topic':'t','shards':2}                   | one shard
            {'rate':{'count':1},'shards':2}            | one shard
            {'rate':{}}                                | rate.count
            {'rate':{'count':1,'burst':0}}             | rate.burst
            {'groupRate':{'count':1,'per':'0s'}}       | groupRate.per
            {'groupRate':{'count':1,'per':'25h'}}      | groupRate.per
            {'groupMessagesMax':0}                     | groupMessagesMax
            {'groupConcurrency':0}                     | groupConcurrency
            {'groupConcurrency':2,'onFailure':'block'} | unordered
            {'session':'x'}                            | session
            """)
    void invalidSettingsNameTheCauseAndChangeNothing(String settings, String cause) {
        var answer = api.put("q", settings);

        assertThat(answer.status()).isEqualTo(400);
        assertThat(answer.detail()).contains(cause);
        assertThat(api.get("queues?prefix=$").path("queues")).isEmpty();
    }

    @Test
    void definitionsKeepTheSettingsAndShowARemovedRate() {
        var fixed = "'topic':'$t','groupConcurrency':2";
        api.put("q", "{" + fixed + ",'rate':{'count':100}}");

        assertThat(api.post("definitions/plan", api.get("definitions?prefix=$").toString())
                        .string("unchanged"))
                .isEqualTo("1");
        var difference = api.post("definitions/plan", "{'queues':{'$q':{" + fixed + "}}}")
                .json()
                .at("/changes/0/differences/0");
        assertThat(difference.path("before").asString()).isEqualTo(api.expand("{'count':100,'per':'1s'}"));
        assertThat(difference.path("after").asString()).isEqualTo("none");
        assertThat(api.post("definitions/plan", "{'queues':{'$q':{}}}").detail())
                .contains("\"topic\" was fixed");
        assertThat(api.put("q", "{'topic':'$t'}").detail()).contains("groupConcurrency");
    }

    @Test
    void throttledReceiveIsEmptyAndViewsGiveTheReasons() {
        api.put("q", "{'groupConcurrency':1,'rate':{'count':1,'per':'1h'},'visibility':'2h'}");
        List.of("a", "a", "b").forEach(group -> api.post("queues/$q/messages?group=" + group, "1"));
        api.post("queues/$q/receive", "{'max':9}", "Idempotency-Key", api.prefix);

        assertThat(api.post("queues/$q/receive", "{'max':9}", "Idempotency-Key", api.prefix)
                        .status())
                .as("a replay")
                .isEqualTo(200);
        assertThat(api.post("queues/$q/receive", "{'wait':'20ms'}").status()).isEqualTo(204);
        assertThat(api.peek("q", "/waitReason")).containsExactly("", "group-concurrency", "rate");
        assertThat(api.get("queues/$q/groups").findValuesAsString("waitReason"))
                .containsExactly("group-concurrency", "rate");
        assertThat(api.stat("q", "/waitReason")).isEqualTo("rate");
        assertThat(api.stat("q", "/runnable")).isEqualTo("2");
        pass(Duration.ofHours(1));
        assertThat(api.post("queues/$q/receive", "{'wait':'10s'}").json().findValuesAsString("group"))
                .containsExactly("b");
    }

    @Test
    void pauseLeavesTheOtherDirectionAndItsEndUnchanged() {
        api.put("q", "{'shards':2}");
        api.post("queues/$q/pause", "{'receive':true}");

        assertThat(api.post("queues/$q/pause", "{'send':true,'for':'1m'}").text())
                .contains(api.expand("'sendingPaused':true,'receivingPaused':true"));
        pass(Duration.ofMinutes(2));

        assertThat(api.post("queues/$q/messages", "1").status()).isEqualTo(201);
        assertThat(api.post("queues/$q/receive", "{}").code()).isEqualTo("queue-paused");
    }

    @Test
    void fullGroupIsListedBehindManyThatHaveOnlyDeadLetters() {
        api.put("q", "{'onExpiry':'bury','groupMessagesMax':2}");
        for (int from = 0; from <= QueueLimits.SCAN_MAX; from += 100) {
            var messages = IntStream.range(from, from + 100)
                    .mapToObj("{'body':1,'ttl':'1s','group':'a%d'}"::formatted)
                    .toList();
            api.post("queues/$q/messages/batch", "{'messages':" + messages + "}");
        }
        pass(Duration.ofSeconds(2));
        api.post("queues/$q/messages?group=z", "1");
        api.post("queues/$q/messages?group=z", "2");

        var cursor = api.get("queues/$q/groups?full=true").path("cursor").asString();

        assertThat(api.get("queues/$q/groups?full=true&cursor=" + cursor).findValuesAsString("group"))
                .containsExactly("z");
    }
}
