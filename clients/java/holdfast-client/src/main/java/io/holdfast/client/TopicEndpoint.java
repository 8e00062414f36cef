package io.holdfast.client;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The requests that publish to one topic. */
record TopicEndpoint(
        ClusterClient cluster,
        String name,
        boolean isOptional,
        boolean isMandatory,
        @Nullable Guard guard) implements Destination<Publication> {

    TopicEndpoint {
        if (isOptional && isMandatory) {
            throw new IllegalStateException("a publication cannot be both optional and mandatory; omit one of them");
        }
    }

    private String target(String operation) {
        return Request.path("topics", name) + operation + "?optional=" + isOptional + "&mandatory=" + isMandatory;
    }

    /** The copies of a larger batch for the maximum number of subscriptions would not fit, so some would skip it. */
    @Override
    public int batchBytesMax() {
        return 80 * 1_024;
    }

    @Override
    public List<JsonObject> definitions(Duration limit) {
        return Pages.read(cluster, Request.path("queues"), Map.of("topic", name), limit).stream()
                .filter(queue -> !queue.text("whenFull").equals("skip"))
                .toList();
    }

    @Override
    public Request request(Message message) {
        var subject = message.subject()
                .map(text -> "&subject=" + Request.encode(text))
                .orElse("");
        return message.withoutSubject().toRequest(target("/messages") + subject).guardedBy(guard);
    }

    @Override
    public Request batchRequest(List<Message> messages) {
        var items = messages.stream().map(TopicEndpoint::item).toList();
        return Request.post(target("/messages/batch"), Map.of("messages", items))
                .guardedBy(guard);
    }

    private static Map<String, Object> item(Message message) {
        var item = message.withoutSubject().toBatchItem();
        message.subject().ifPresent(subject -> item.put(Message.SUBJECT, subject));
        return item;
    }

    @Override
    public Publication result(JsonObject accepted) {
        int queues = (int) accepted.number("queues", -1);
        if (queues < 0) {
            throw HoldfastException.incomplete("queues", null);
        }
        return new Publication(accepted.text("id"), queues, (int) accepted.number("duplicates", 0), (int)
                accepted.number("skipped", 0));
    }
}
