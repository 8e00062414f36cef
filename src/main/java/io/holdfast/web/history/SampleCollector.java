package io.holdfast.web.history;

import io.holdfast.cluster.ClusterException;
import io.holdfast.cluster.NodeMessenger;
import io.holdfast.core.Payload;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.json.JsonMapper;

/**
 * Takes the samples of the cluster. One node requests every node's share, merges the shares, and sends the result to
 * all nodes, so the history survives the loss of any node, and reading it needs no other node.
 *
 * <p>An empty message requests a share; any other is a merged sample. Both are JSON objects keyed by subject and series,
 * so versions with different series can exchange them.
 */
final class SampleCollector {

    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final TypeReference<Map<String, PartialSample>> SAMPLE = new TypeReference<>() {};

    private final NodeMessenger messenger;
    private final List<HistorySource> sources;
    private final SampleHistory history;
    private final LongSupplier nanos;

    private SampleRecorder recorder = new SampleRecorder();
    private long recordedNanos;

    SampleCollector(NodeMessenger messenger, List<HistorySource> sources, SampleHistory history, LongSupplier nanos) {
        this.messenger = messenger;
        this.sources = sources;
        this.history = history;
        this.nanos = nanos;
        recordedNanos = nanos.getAsLong();
    }

    /** Takes one sample. A node that does not respond is left out. */
    void collect(List<String> nodes) {
        var merged = new HashMap<String, PartialSample>();
        for (var share : askAll(nodes, Payload.NONE)) {
            if (!share.isEmpty()) {
                decode(share).forEach((subject, sample) -> merged.merge(subject, sample, PartialSample::withNode));
            }
        }
        if (!merged.isEmpty()) {
            askAll(nodes, encode(merged));
        }
    }

    private List<Payload> askAll(List<String> nodes, Payload request) {
        var responses = nodes.stream()
                .map(node -> messenger.ask(node, request, TIMEOUT).exceptionally(_ -> Payload.NONE))
                .toList();
        return responses.stream().map(CompletableFuture::join).toList();
    }

    /** Handles a message from the collecting node. */
    Payload respond(Payload request) {
        if (request.isEmpty()) {
            return share();
        }
        history.add(decode(request));
        return Payload.NONE;
    }

    private synchronized Payload share() {
        long now = nanos.getAsLong();
        var next = recorder.next(Math.max(1, now - recordedNanos) / 1e9);
        try {
            sources.forEach(source -> source.record(next));
        } catch (ClusterException _) {
            return Payload.NONE; // this node has no replica of the definitions
        }
        recorder = next;
        recordedNanos = now;
        return encode(next.subjects());
    }

    private static Payload encode(Map<String, PartialSample> sample) {
        return new Payload(JsonMapper.shared().writeValueAsBytes(sample));
    }

    private static Map<String, PartialSample> decode(Payload payload) {
        return JsonMapper.shared().readValue(payload.bytes(), SAMPLE);
    }
}
