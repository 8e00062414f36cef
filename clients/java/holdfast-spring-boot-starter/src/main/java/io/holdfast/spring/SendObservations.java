package io.holdfast.spring;

import io.holdfast.client.Message;
import io.holdfast.client.MessageQueue;
import io.holdfast.client.SendInterceptor;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.SenderContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;

/** Observes sends and propagates the trace context in message attributes. */
final class SendObservations implements SendInterceptor {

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

    private <T> T observe(MessageQueue queue, List<Message> messages, Function<List<Message>, T> send) {
        var traced = new ArrayList<>(messages);
        var context = new SenderContext<List<Message>>((carrier, name, value) ->
                carrier.replaceAll(message -> message.attribute(name.toLowerCase(Locale.ROOT), value)));
        context.setCarrier(traced);
        return Observation.createNotStarted("holdfast.queue.send", () -> context, observations)
                .contextualName(queue.name() + " send")
                .lowCardinalityKeyValue("queue", queue.name())
                .observe(() -> send.apply(traced));
    }
}
