package io.holdfast.security.apikey;

import io.holdfast.core.Result;

/** The results of an {@link ApiKeyCommand}. */
public sealed interface ApiKeyResult extends Result {

    record Created(ApiKeyId key) implements ApiKeyResult {}

    record Revoked(ApiKeyId key) implements ApiKeyResult {}

    /** An unrestricted admin key already exists. */
    record Begun() implements ApiKeyResult {}

    record Refused(Reason reason) implements ApiKeyResult {

        @Override
        public boolean isTemporary() {
            return reason == Reason.LIVE_MAX || reason == Reason.KEYS_MAX;
        }
    }

    enum Reason {
        UNKNOWN,
        /** Another key has this id. */
        TAKEN,
        /** The principal already has the maximum number of keys. */
        LIVE_MAX,
        KEYS_MAX,
        /** The key is the last unrestricted admin key, which is needed to create keys. */
        LAST_ADMIN
    }
}
