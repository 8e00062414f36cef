package io.holdfast.security.apikey;

import io.holdfast.core.Access;

/**
 * The current state of an API key.
 *
 * @param createdMillis cluster time
 * @param expiresMillis cluster time; 0 means never
 */
public record ApiKeyView(
        ApiKeyId key, String principal, ApiKeyHash hash, Access access, long createdMillis, long expiresMillis) {}
