package io.holdfast.security.apikey;

/**
 * SHA-256 of a key's secret. The secret has 256 random bits, so it cannot be guessed, and a deliberately slow hash, as
 * for passwords, would only slow down every request.
 */
public record ApiKeyHash(long first, long second, long third, long fourth) {

    /** Compares the hashes in constant time. */
    public boolean matches(ApiKeyHash other) {
        return ((first ^ other.first) | (second ^ other.second) | (third ^ other.third) | (fourth ^ other.fourth)) == 0;
    }
}
