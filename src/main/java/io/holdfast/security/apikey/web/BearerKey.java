package io.holdfast.security.apikey.web;

import io.holdfast.security.apikey.ApiKeyHash;
import io.holdfast.security.apikey.ApiKeyId;
import java.nio.ByteBuffer;
import java.util.Base64;
import org.apache.commons.codec.digest.DigestUtils;
import org.jspecify.annotations.Nullable;

/** An API key as a client sends it in a bearer token: {@code hf_}, the key's id, and a secret of 256 random bits. */
record BearerKey(ApiKeyId key, String secret) {

    static final int SECRET_BYTES = 32;

    private static final String START = "hf_";
    private static final int SECRET_AT = START.length() + ApiKeyId.LENGTH + 1;
    private static final int LENGTH = SECRET_AT + 43;

    static BearerKey of(ApiKeyId key, byte[] secret) {
        return new BearerKey(key, Base64.getUrlEncoder().withoutPadding().encodeToString(secret));
    }

    /** Parses a token; null if it does not have the form of an API key. */
    static @Nullable BearerKey parse(String token) {
        if (token.length() != LENGTH || !token.startsWith(START) || token.charAt(SECRET_AT - 1) != '_') {
            return null;
        }
        try {
            return new BearerKey(
                    ApiKeyId.parse(token.substring(START.length(), SECRET_AT - 1)), token.substring(SECRET_AT));
        } catch (IllegalArgumentException _) {
            return null;
        }
    }

    ApiKeyHash hash() {
        var longs = ByteBuffer.wrap(DigestUtils.sha256(secret));
        return new ApiKeyHash(longs.getLong(), longs.getLong(), longs.getLong(), longs.getLong());
    }

    String token() {
        return START + key + '_' + secret;
    }

    /** Omits the secret. */
    @Override
    public String toString() {
        return START + key;
    }
}
