package io.holdfast.queue.service;

import io.holdfast.queue.NewMessage;

/** Encodes envelopes for the tests of other packages. */
public final class OutgoingMessages {

    private OutgoingMessages() {}

    public static NewMessage of(Envelope envelope) {
        return new NewMessage(null, null, 0, 0, 0, 0, envelope.toPayload());
    }
}
