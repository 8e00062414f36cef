package io.holdfast.cache.coherence;

import io.holdfast.cluster.NodeMessenger;
import io.holdfast.core.Payload;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exchanges requests and responses with other nodes. A silent node is normal; a message that either side cannot encode
 * or decode is a defect, and fails the call.
 */
final class CoherenceCalls {

    private static final Logger LOG = LoggerFactory.getLogger(CoherenceCalls.class);

    private final NodeMessenger nodeMessenger;
    private final CoherenceMessage.MessageCodec messageCodec = new CoherenceMessage.MessageCodec();

    CoherenceCalls(NodeMessenger nodeMessenger) {
        this.nodeMessenger = nodeMessenger;
    }

    /** Sends a request to a node, which may be this one. The result is null if there is no answer in time. */
    CompletableFuture<@Nullable CoherenceMessage> ask(String node, CoherenceMessage request, Duration timeout) {
        return nodeMessenger
                .ask(node, messageCodec.write(request), timeout)
                .<@Nullable CoherenceMessage>handle((answer, failure) -> failure == null ? decode(node, answer) : null)
                .completeOnTimeout(null, timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    private CoherenceMessage decode(String node, Payload answer) {
        var message = messageCodec.read(answer);
        if (message instanceof CoherenceMessage.CodecFailure(var reason)) {
            throw new IllegalStateException("node " + node + " " + reason);
        }
        return message;
    }

    /** Answers an encoded request. */
    Payload answer(Payload encoded, UnaryOperator<CoherenceMessage> responder) {
        CoherenceMessage request;
        try {
            request = messageCodec.read(encoded);
        } catch (RuntimeException e) {
            return codecFailure("cannot decode a request of the coherence protocol", e);
        }
        var response = responder.apply(request);
        try {
            return messageCodec.write(response);
        } catch (RuntimeException e) {
            return codecFailure("cannot encode a response of the coherence protocol", e);
        }
    }

    private Payload codecFailure(String reason, RuntimeException cause) {
        LOG.error(reason, cause);
        return messageCodec.write(new CoherenceMessage.CodecFailure(reason + ": " + cause));
    }
}
