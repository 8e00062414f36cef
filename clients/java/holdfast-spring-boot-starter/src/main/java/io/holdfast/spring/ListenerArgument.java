package io.holdfast.spring;

import io.holdfast.client.ReceivedMessage;
import org.jspecify.annotations.Nullable;

/** Provides the value of a listener's parameter for a message, or of one element if the listener receives batches. */
interface ListenerArgument {

    @Nullable
    Object resolve(ReceivedMessage message) throws Exception;
}
