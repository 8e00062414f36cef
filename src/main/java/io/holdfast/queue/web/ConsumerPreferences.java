package io.holdfast.queue.web;

import io.holdfast.web.Preferences;
import io.holdfast.web.routing.DataGroupMutation;

/**
 * The {@code Prefer} header of a receive or a settlement (RFC 7240). Unlike options, preferences may differ between the attempts of a
 * request, and nodes of earlier versions ignore them.
 *
 * @param base64 whether all bodies are returned in base64
 * @param requeue whether undeliverable messages are requeued although the request has an idempotency key
 * @param retry whether an earlier attempt may have received messages
 * @param prefetch whether the received messages may wait in the consumer, so that their expiry is not a failure
 * @param start whether the consumer starts to process the messages that it extends
 */
record ConsumerPreferences(boolean base64, boolean requeue, boolean retry, boolean prefetch, boolean start) {

    static ConsumerPreferences of(DataGroupMutation mutation) {
        var names = Preferences.of(mutation.request());
        return new ConsumerPreferences(
                names.contains("base64"),
                names.contains("requeue"),
                names.contains("retry"),
                names.contains("prefetch"),
                names.contains("start"));
    }
}
