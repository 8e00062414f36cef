package io.holdfast.security.apikey;

import io.holdfast.core.Access;
import io.holdfast.core.Command;

/** The commands of the API key primitive. */
public sealed interface ApiKeyCommand extends Command {

    /**
     * Creates a key.
     *
     * @param ttlMillis how long the key is valid, in cluster time; 0 means that it never expires
     */
    record Create(ApiKeyId key, String principal, ApiKeyHash hash, Access access, long ttlMillis)
            implements ApiKeyCommand {

        public Create {
            ApiKeyLimits.check(principal, ttlMillis);
        }
    }

    /** Revokes a key. */
    record Revoke(ApiKeyId key) implements ApiKeyCommand {}

    /** Creates the first admin key, unless an unrestricted admin key already exists. */
    record Begin(ApiKeyId key, String principal, ApiKeyHash hash) implements ApiKeyCommand {

        public Begin {
            ApiKeyLimits.check(principal, 0);
        }
    }
}
