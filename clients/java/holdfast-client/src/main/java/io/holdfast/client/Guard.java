package io.holdfast.client;

/**
 * A precondition for a request, which fails with the code {@code guard-failed} unless the token is the lock's current
 * fencing token.
 */
public record Guard(String lock, long token) {

    String header() {
        return "lock=" + Request.encode(lock) + ";token=" + Long.toUnsignedString(token);
    }
}
