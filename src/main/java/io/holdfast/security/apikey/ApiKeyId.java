package io.holdfast.security.apikey;

/** The id of an API key, which is not secret. Written as 16 hexadecimal digits. */
public record ApiKeyId(long value) implements Comparable<ApiKeyId> {

    public static final int LENGTH = 16;

    /** Parses the form that {@link #toString} writes. */
    public static ApiKeyId parse(String text) {
        if (text.length() != LENGTH || !text.chars().allMatch(c -> (c >= '0' && c <= '9') || (c >= 'a' && c <= 'f'))) {
            throw new IllegalArgumentException("a key id must have " + LENGTH + " hexadecimal digits");
        }
        return new ApiKeyId(Long.parseUnsignedLong(text, 16));
    }

    @Override
    public int compareTo(ApiKeyId other) {
        return Long.compareUnsigned(value, other.value);
    }

    @Override
    public String toString() {
        var digits = Long.toHexString(value);
        return "0".repeat(LENGTH - digits.length()) + digits;
    }
}
