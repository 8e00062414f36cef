package io.holdfast.spring;

import io.holdfast.client.Message;
import io.holdfast.client.MessageQueue;
import io.holdfast.client.Publication;
import io.holdfast.client.SendInterceptor;
import io.holdfast.client.Topic;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.SenderContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.regex.Pattern;

/** Observes sends and propagates the trace context in message attributes. */
final class SendObservations implements SendInterceptor {

    /** Matches the end of the name of a temporary queue. */
    static final Pattern TEMPORARY = Pattern.compile("[.]tmp-[0-9a-f-]{16,}$");

    private final ObservationRegistry observations;

    SendObservations(ObservationRegistry observations) {
        this.observations = observations;
    }

    @Override
    public String send(MessageQueue queue, Message message, Function<Message, String> send) {
        return observe(queue, List.of(message), traced -> send.apply(traced.get(0)));
    }

    @Override
    public List<String> sendAll(
            MessageQueue queue, List<Message> messages, Function<List<Message>, List<String>> send) {
        return observe(queue, messages, send);
    }

    @Override
    public List<Publication> publish(
            Topic topic, List<Message> messages, Function<List<Message>, List<Publication>> publish) {
        return observe("topic", "publish", topic.name(), messages, publish);
    }

    private <T> T observe(MessageQueue queue, List<Message> messages, Function<List<Message>, T> send) {
        // Each temporary queue has a new name, which must not become a new metric series.
        var name = TEMPORARY.matcher(queue.name()).replaceFirst(".tmp");
        return observe("queue", "send", name, messages, send);
    }

    private <T> T observe(
            String kind, String operation, String target, List<Message> messages, Function<List<Message>, T> send) {
        var traced = new ArrayList<>(messages);
        var context = new SenderContext<List<Message>>((carrier, name, value) ->
                carrier.replaceAll(message -> message.attribute(name.toLowerCase(Locale.ROOT), value)));
        context.setCarrier(traced);
        return Observation.createNotStarted("holdfast." + kind + "." + operation, () -> context, observations)
                .contextualName(target + " " + operation)
                .lowCardinalityKeyValue(kind, target)
                .observe(() -> send.apply(traced));
    }
}
