package io.holdfast.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.harness.HttpApi;
import io.holdfast.harness.Reply;
import io.holdfast.harness.Reply.Answered;
import io.holdfast.testing.Eventually;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;

/** A queue client that sends and receives in batches, and retries until it gets a definite response. */
public final class QueueJobs {

    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final int BATCH = 100;
    private static final char END_OF_NAME = ':';
    private static final Set<String> RETRYABLE_CODES = Set.of("no-leader", "overloaded", "outcome-unknown");
    private static final Set<String> RETRYABLE_OUTCOMES = Set.of("unavailable", "unknown");

    private final HttpApi http;
    private final String queue;
    private int shards;
    private int requests;
    private int sent;

    /** @param queue the path of the queue */
    public QueueJobs(HttpApi http, String queue) {
        this.http = http;
        this.queue = queue;
    }

    public Answered decided(Function<String, Reply> request) {
        return decided(request, _ -> true);
    }

    private Answered decided(Function<String, Reply> request, Predicate<JsonNode> isFinal) {
        var key = "jobs-" + requests++;
        return (Answered) Eventually.until(
                TIMEOUT,
                "an answer",
                () -> request.apply(key),
                reply -> reply instanceof Answered answered && isFinal.test(answered.body()));
    }

    /** A batch returns 200 although some of its shards have no leader; it is then repeated as a whole. */
    private Answered batch(String node, String path, Map<String, ?> body) {
        return decided(
                key -> http.post(node, queue + path, body, key),
                answer -> answer.findValuesAsString("code").stream().noneMatch(RETRYABLE_CODES::contains)
                        && answer.findValuesAsString("outcome").stream().noneMatch(RETRYABLE_OUTCOMES::contains));
    }

    public void define(int shardCount) {
        shards = shardCount;
        var settings = Map.of("shards", shards);
        assertThat(decided(key -> http.put("n1", queue, settings, key)).status() / 100)
                .isEqualTo(2);
    }

    /** Sends the given number of batches; returns the names of their messages. */
    public List<String> send(int batches) {
        return send(batches, BATCH, "");
    }

    /** Sends batches of the given size, appending the padding to each message name; returns the names. */
    public List<String> send(int batches, int size, String filling) {
        return send("n1", batches, size, filling);
    }

    /** Sends such batches through the given node. */
    public List<String> send(String node, int batches, int size, String filling) {
        var names = new ArrayList<String>();
        for (int batch = 0; batch < batches; batch++) {
            var drafts = new ArrayList<Map<String, ?>>();
            for (int i = 0; i < size; i++) {
                var name = "message " + sent++;
                names.add(name);
                var body = name + END_OF_NAME + filling;
                drafts.add(i % 2 == 0 ? Map.of("body", body) : Map.of("body", body, "group", "g" + i % 7));
            }
            var answer = batch(node, "/messages/batch", Map.of("messages", drafts));
            assertThat(answer.status()).isEqualTo(200);
            assertThat(answer.body().path("messages"))
                    .allSatisfy(one -> assertThat(one.path("status").asInt()).isEqualTo(201));
        }
        return names;
    }

    /** Receives and acknowledges up to the given number of batches; returns the message names. */
    public List<String> receive(int turns) {
        var names = new ArrayList<String>();
        var remaining = new ArrayDeque<>(IntStream.range(0, shards).boxed().toList());
        for (int turn = 0; turn < turns && !remaining.isEmpty(); turn++) {
            // A retry that another shard served would leave the messages of the first attempt in flight.
            int shard = remaining.removeFirst();
            var requestBody = Map.of("max", BATCH, "visibility", "5m", "shard", shard);
            var answer = decided(key -> http.post("n2", queue + "/receive", requestBody, key));
            if (answer.status() == 204) {
                continue;
            }
            remaining.addLast(shard);
            assertThat(answer.status()).isEqualTo(200);
            var acks = new ArrayList<String>();
            for (JsonNode message : answer.body().path("messages")) {
                var body = message.path("body").asString();
                names.add(body.substring(0, body.indexOf(END_OF_NAME)));
                acks.add(message.path("receipt").asString());
            }
            assertThat(batch("n2", "/settle", Map.of("acks", acks)).status()).isEqualTo(200);
        }
        return names;
    }
}
