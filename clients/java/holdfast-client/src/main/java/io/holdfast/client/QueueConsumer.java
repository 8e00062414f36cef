package io.holdfast.client;

import java.util.List;

/**
 * A consumer that waits, holds messages, or has received recently.
 *
 * @param name {@code PID@HOST:SESSION} for a client library; empty for all consumers without a name
 * @param waiting the number of its waiting receives
 * @param inFlight the number of messages that it has not settled
 * @param nodes the nodes that it uses
 */
public record QueueConsumer(String name, long waiting, long inFlight, List<String> nodes) {

    static QueueConsumer of(JsonObject row) {
        return new QueueConsumer(
                row.text("consumer"), row.number("waiting", 0), row.number("inFlight", 0), row.texts("nodes"));
    }
}
