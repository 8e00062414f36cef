package io.holdfast.web;

import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.cluster.NodeChannels;
import io.holdfast.cluster.NodeMessenger;
import io.holdfast.cluster.PeerState;
import io.holdfast.core.Payload;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.stereotype.Component;
import tools.jackson.databind.json.JsonMapper;

/** Creates queries for state that only another node has. Answers are JSON, so versions with different fields can mix. */
@Component
public final class NodeQueries {

    private static final Logger LOG = LoggerFactory.getLogger(NodeQueries.class);

    /** @param missing the nodes that did not answer in time */
    public record Answers<A>(SortedMap<String, A> byNode, List<String> missing) {}

    private final CoordinationGroup coordinationGroup;
    private final NodeChannels channels;

    public NodeQueries(CoordinationGroup coordinationGroup, NodeChannels channels) {
        this.coordinationGroup = coordinationGroup;
        this.channels = channels;
    }

    /** Registers this node's answer to the requests on a channel. */
    public <A> NodeQuery<A> register(NodeChannels.Channel channel, Class<A> type, Function<String, A> answer) {
        var messenger = channels.channel(channel);
        messenger.receive(request -> new Payload(JsonMapper.shared()
                .writeValueAsBytes(answer.apply(new String(request.bytes(), StandardCharsets.UTF_8)))));
        return new NodeQuery<>(messenger, type, answer);
    }

    /** A query that every node answers. */
    public final class NodeQuery<A> {

        private final NodeMessenger messenger;
        private final Class<A> type;
        private final Function<String, A> answer;

        private NodeQuery(NodeMessenger messenger, Class<A> type, Function<String, A> answer) {
            this.messenger = messenger;
            this.type = type;
            this.answer = answer;
        }

        /** Queries all nodes in parallel, including this one. */
        public Answers<A> askAll(String argument, Duration timeout) {
            return askAll(argument, timeout, _ -> true);
        }

        /** Like {@link #askAll}, but does not wait for nodes that are known to have failed. */
        public Answers<A> askReachable(String argument, Duration timeout) {
            return askAll(argument, timeout, state -> state != PeerState.FAILED);
        }

        private Answers<A> askAll(String argument, Duration timeout, Predicate<PeerState> isAsked) {
            var pending = new TreeMap<String, CompletableFuture<Optional<A>>>();
            for (var node : coordinationGroup.view().currentNodes()) {
                var name = node.member().node();
                if (!name.equals(coordinationGroup.node())) {
                    pending.put(name, isAsked.test(node.state()) ? ask(name, argument, timeout) : none());
                }
            }
            var byNode = new TreeMap<>(Map.of(coordinationGroup.node(), answer.apply(argument)));
            var missing = new ArrayList<String>();
            pending.forEach((node, reply) ->
                    reply.join().ifPresentOrElse(value -> byNode.put(node, value), () -> missing.add(node)));
            return new Answers<>(byNode, missing);
        }

        /** Queries one node; the result is empty if it does not answer. */
        public CompletableFuture<Optional<A>> ask(String node, String argument, Duration timeout) {
            var request = new Payload(argument.getBytes(StandardCharsets.UTF_8));
            return messenger
                    .ask(node, request, messenger.timeoutFor(node, timeout))
                    .thenApply(reply -> Optional.of(JsonMapper.shared().readValue(reply.bytes(), type)))
                    .exceptionally(failure -> {
                        LOG.debug("node={} has not answered a query", node, failure);
                        return Optional.empty();
                    });
        }

        private CompletableFuture<Optional<A>> none() {
            return CompletableFuture.completedFuture(Optional.empty());
        }
    }
}
