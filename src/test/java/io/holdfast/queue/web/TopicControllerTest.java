package io.holdfast.queue.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.core.Request;
import io.holdfast.queue.QueueCommand;
import io.holdfast.queue.QueueName;
import io.holdfast.queue.Shard;
import io.holdfast.testing.Eventually;
import io.holdfast.web.EdgeTest;
import io.holdfast.web.Http;
import io.holdfast.web.InMemoryCoordinationGroup;
import io.holdfast.web.ReplicaDataGroups;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Collections;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.web.server.LocalServerPort;

@EdgeTest
class TopicControllerTest {

    private final QueueCalls api;
    private final ReplicaDataGroups groups;

    TopicControllerTest(
            @Autowired InMemoryCoordinationGroup consensus,
            @Autowired ReplicaDataGroups groups,
            @LocalServerPort int port) {
        consensus.lead();
        this.groups = groups;
        api = new QueueCalls(port);
    }

    private Http.Answer publish(String query, String... headers) {
        return api.post("topics/$t/messages" + query, "1", headers);
    }

    @Test
    void messageReachesEachMatchingQueueOnceWithItsSubject() {
        api.put("all", "{'topic':'$t'}");
        api.put("paid", "{'topic':'$t','match':['eu.*.paid','eu.#']}");
        api.put("other", "{'topic':'$u'}");

        var first = publish("?subject=eu.de.paid", "Holdfast-Group", "g");
        publish("?subject=us.paid");

        assertThat(first.status()).isEqualTo(201);
        assertThat(first.string("queues")).isEqualTo("2");
        assertThat(api.peek("all", "/attributes/subject")).containsExactly("eu.de.paid", "us.paid");
        assertThat(api.post("queues/$paid/receive", "{'max':9}").json().findValuesAsString("id"))
                .containsExactly(first.string("id"));
        var page = api.get("queues?topic=$t&limit=1");
        assertThat(page.at("/queues/0/match/0").asString()).isEqualTo("#");
        assertThat(api.get("queues?topic=$t&cursor=" + page.path("cursor").asString())
                        .findValuesAsString("queue"))
                .containsExactly(api.expand("$paid"));
    }

    @Test
    void topicWithoutSubscriptionsIsUnknownUnlessOptional() {
        assertThat(publish("").code()).isEqualTo("topic-unknown");
        assertThat(publish("?optional=true").text()).isEqualTo(api.expand("{'queues':0,'duplicates':0,'skipped':0}"));
    }

    @Test
    void fullQueueRejectsForAllAndRetriesMakeNoDuplicates() {
        api.put("a", "{'topic':'$t'}");
        api.put("b", "{'topic':'$t','messagesMax':1}");
        api.put("c", "{'topic':'$t','messagesMax':1,'whenFull':'skip'}");
        publish("");

        var refused = publish("", "Idempotency-Key", api.prefix);
        assertThat(refused.code()).isEqualTo("queue-full");
        assertThat(refused.string("queue")).isEqualTo(api.expand("$b"));
        api.post("queues/$b/purge", "{}");
        var accepted = publish("", "Idempotency-Key", api.prefix);

        assertThat(accepted.string("skipped")).isEqualTo("1");
        assertThat(publish("", "Idempotency-Key", api.prefix).text()).isEqualTo(accepted.text());
        assertThat(api.stat("a", "/ready")).isEqualTo("2");
        assertThat(api.stat("c", "/counts/skipped")).isEqualTo("1");
    }

    @Test
    void cloudEventIsRoutedByTypeAndDeduplicatedPerQueueWhateverItsTrace() {
        IntFunction<Http.Answer> event = trace -> publish(
                "",
                "ce-specversion",
                "1.0",
                "ce-id",
                "1",
                "ce-source",
                "s",
                "ce-type",
                "order.paid",
                "ce-traceparent",
                "t" + trace);
        api.put("a", "{'topic':'$t','match':['order.*']}");
        var id = event.apply(1).string("id");

        assertThat(event.apply(2).text())
                .isEqualTo(api.expand("{'id':'" + id + "','queues':0,'duplicates':1,'skipped':0}"));
        api.put("b", "{'topic':'$t'}");
        assertThat(event.apply(3).text()).contains(api.expand("'queues':1,'duplicates':1"));
    }

    @Test
    void publicationCarriesTheTraceAndOverridesEachTimeToLive() {
        var parent = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";
        api.put("a", "{'topic':'$t'}");
        api.put("b", "{'topic':'$t','ttl':'1m'}");

        publish("?ttl=0s", "traceparent", parent);

        assertThat(api.peek("a", "/attributes/traceparent")).containsExactly(parent);
        assertThat(api.peek("a", "/ttlRemainingMillis")).containsExactly("");
        assertThat(Long.parseLong(api.peek("b", "/ttlRemainingMillis").getFirst()))
                .isGreaterThan(86_400_000);
    }

    @Test
    void tooLargeCopiesAreRejected() {
        IntStream.range(0, 53).forEach(i -> api.put("q" + i, "{'topic':'$t'}"));
        var messages = Collections.nCopies(8, "{'text':'" + "x".repeat(250_000) + "'}");

        var answer = api.post("topics/$t/messages/batch", "{'messages':" + messages + "}");

        assertThat(answer.status()).isEqualTo(413);
        assertThat(answer.detail()).contains("copies");
        assertThat(api.stat("q0", "/ready")).isEqualTo("0");
    }

    @Test
    void subjectIsAnyTextAndReplacesTheAttribute() {
        api.put("all", "{'topic':'$t'}");
        api.put("some", "{'topic':'$t','match':['a.#.*.z']}");
        var subjects = List.of("Your order #7 has shipped.", "a.*", "a..z", "a.".repeat(200) + "z");

        publish("?attribute.subject=old", "Holdfast-Subject", "new");
        subjects.forEach(subject -> publish("", "Holdfast-Attribute-Subject", subject));

        assertThat(api.peek("all", "/attributes/subject"))
                .hasSize(5)
                .startsWith("new")
                .containsAll(subjects);
        assertThat(api.peek("some", "/attributes/subject")).isEqualTo(subjects.subList(2, 4));
        assertThat(api.post("queues/$all/receive?raw=true", "{}").header("Holdfast-Subject"))
                .isEqualTo("new");
    }

    @Test
    void unmatchedMessageIsCountedOnceAndFailsIfMandatory(@Autowired MeterRegistry meters) {
        api.put("a", "{'topic':'$t','match':['a']}");

        assertThat(publish("?subject=b", "Idempotency-Key", api.prefix).status())
                .isEqualTo(200);
        assertThat(publish("?subject=b", "Idempotency-Key", api.prefix).status())
                .isEqualTo(200);
        assertThat(publish("?subject=b&mandatory=true").code()).isEqualTo("subject-unmatched");
        assertThat(publish("?optional=true&mandatory=true").status()).isEqualTo(400);
        var batch = api.post(
                "topics/$t/messages/batch?mandatory=true", "{'messages':[{'body':1},{'body':1,'subject':'a'}]}");

        assertThat(batch.json().findValuesAsString("status")).containsExactly("422", "201");
        assertThat(meters.get("holdfast.topic.unmatched")
                        .tag("topic", api.expand("$t"))
                        .counter()
                        .count())
                .isEqualTo(3);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            'topic':'$t','match':['orders.>'] | use * for one word
            'topic':'$t','match':['a/+/b']    | use * for one word
            'topic':'$t','match':[' a']       | white space
            'topic':'$t','match':[]           | gets no publications
            'topic':'$t.*'                    | must not have wildcards
            """)
    void subscriptionThatWouldMissItsPublicationsIsRefused(String settings, String remedy) {
        var answer = api.put("a", "{" + settings + "}");

        assertThat(answer.status()).isEqualTo(400);
        assertThat(answer.detail()).contains(remedy);
        assertThat(api.post("definitions/plan", "{'queues':{'$a':{" + settings + "}}}")
                        .detail())
                .contains(remedy);
        assertThat(api.put("a", "{'topic':'$c#','match':['c++.*']}").status()).isEqualTo(201);
    }

    @Test
    void pausedSubscriptionKeepsGettingPublicationsUnlessSendingIsNamed() {
        api.put("a", "{'topic':'$t'}");

        assertThat(api.post("queues/$a/pause", "{}").string("receivingPaused")).isEqualTo("true");
        assertThat(publish("").status()).isEqualTo(201);

        api.post("queues/$a/pause", "{'send':true}");
        assertThat(publish("").code()).isEqualTo("queue-paused");
    }

    @Test
    void subscriptionWithoutPatternsKeepsItsBacklogAndGetsNothing() {
        var patterns = IntStream.range(0, 128).mapToObj(i -> "'p" + i + "'").toList();
        api.put("a", "{'topic':'$t','match':" + patterns + "}");
        publish("?subject=p127");

        api.put("a", "{'topic':'$t','match':[]}");

        assertThat(publish("?subject=p127").status()).isEqualTo(200);
        assertThat(api.stat("a", "/ready")).isEqualTo("1");
        assertThat(api.get("definitions?prefix=$").findValue("match")).hasToString("[]");
    }

    @Test
    void retryOfABatchThatMadeNoCopyIsExecutedAgain() {
        api.put("a", "{'topic':'$t','match':['a'],'messagesMax':1}");
        publish("?subject=a");
        var batch = "{'messages':[{'body':1,'subject':'a'},{'body':1,'subject':'b'}]}";
        var first = api.post("topics/$t/messages/batch", batch, "Idempotency-Key", api.prefix);
        api.post("queues/$a/purge", "{}");

        var retry = api.post("topics/$t/messages/batch", batch, "Idempotency-Key", api.prefix);

        assertThat(first.json().findValuesAsString("status")).containsExactly("429", "200");
        assertThat(retry.json().findValuesAsString("status")).containsExactly("201", "200");
    }

    @Test
    void topicsAreListedPageByPage() {
        var session = api.post("sessions", "{'ttl':'10m'}").string("session");
        api.put("a", "{'topic':'$t'}");
        api.put("b", "{'topic':'$t','session':'" + session + "'}");
        api.put("c", "{'topic':'$u'}");

        var page = api.get("topics?prefix=$&limit=1");

        assertThat(page.path("topics")).hasToString(api.expand("[{'topic':'$t','subscriptions':2,'temporary':1}]"));
        assertThat(api.get("topics?prefix=$&cursor=" + page.path("cursor").asString())
                        .findValuesAsString("topic"))
                .containsExactly(api.expand("$u"));
        api.delete("sessions/" + session);
    }

    @Test
    void temporaryQueueEndsWithItsSession() {
        var session = api.post("sessions", "{'ttl':'1m'}").string("session");
        var settings = "{'topic':'$t','session':'" + session + "'}";
        assertThat(api.put("a", settings).string("whenFull")).isEqualTo("skip");
        assertThat(api.put("a", "{'topic':'$t'}").code()).isEqualTo("setting-fixed");
        assertThat(api.get("definitions?prefix=$").path("queues")).isEmpty();

        api.delete("sessions/" + session);

        assertThat(api.post("queues/$a/receive", "{}").code()).isEqualTo("queue-unknown");
        assertThat(api.put("a", settings).code()).isEqualTo("session-gone");
        Eventually.until(() -> publish("").status() == 404);
    }

    @Test
    void replayedCreationDoesNotReviveADeletedSubscription() {
        api.put("a", "{'topic':'$t'}", "Idempotency-Key", api.prefix);
        api.delete("queues/$a");

        assertThat(api.put("a", "{'topic':'$t'}", "Idempotency-Key", api.prefix).status())
                .isEqualTo(201);

        Eventually.until(() -> publish("").status() == 404);
    }

    @Test
    void retryOfASendThatCreatedItsShardIsReplayed() {
        api.put("a", "{'topic':'$t'}");
        var drop = new QueueCommand.Drop(new Shard(new QueueName(api.expand("$a")), 0), Long.MAX_VALUE);
        IntStream.range(0, groups.count())
                .forEach(group -> groups.group(group).submit(new Request(null, 0, null, drop)));

        api.post("queues/$a/messages", "1", "Idempotency-Key", api.prefix);
        api.post("queues/$a/messages", "1", "Idempotency-Key", api.prefix);

        assertThat(api.stat("a", "/ready")).isEqualTo("1");
    }
}
