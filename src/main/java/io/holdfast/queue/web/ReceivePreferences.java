package io.holdfast.queue.web;

import io.holdfast.web.routing.DataGroupMutation;
import java.util.Arrays;
import java.util.Collections;
import java.util.Locale;

/**
 * The {@code Prefer} header of a receive (RFC 7240). Unlike options, preferences may differ between the attempts of a
 * request, and nodes of earlier versions ignore them.
 *
 * @param base64 whether all bodies are returned in base64
 * @param requeue whether undeliverable messages are requeued although the request has an idempotency key
 * @param retry whether an earlier attempt may have received messages
 */
record ReceivePreferences(boolean base64, boolean requeue, boolean retry) {

    static ReceivePreferences of(DataGroupMutation mutation) {
        var names = Collections.list(mutation.request().getHeaders("Prefer")).stream()
                .flatMap(header -> Arrays.stream(header.split(",")))
                .map(name -> name.strip().toLowerCase(Locale.ROOT))
                .toList();
        return new ReceivePreferences(names.contains("base64"), names.contains("requeue"), names.contains("retry"));
    }
}
