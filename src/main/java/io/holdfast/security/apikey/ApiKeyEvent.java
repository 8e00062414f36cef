package io.holdfast.security.apikey;

import io.holdfast.core.Event;
import io.holdfast.core.Topic;

/** The events of API keys. */
public sealed interface ApiKeyEvent extends Event {

    ApiKeyId key();

    String principal();

    @Override
    default Topic topic() {
        return new KeyTopic();
    }

    record Created(ApiKeyId key, String principal) implements ApiKeyEvent {}

    record Ended(ApiKeyId key, String principal, Cause cause) implements ApiKeyEvent {}

    enum Cause {
        REVOKED,
        EXPIRED
    }

    /** The topic for all API key changes. */
    record KeyTopic() implements Topic {}
}
