package io.holdfast.client;

import java.util.Map;

/**
 * Reads and writes JSON (RFC 8259). Objects are read as ordered {@link Map}s and arrays as {@link java.util.List}s.
 * Integers are read as {@link Long} if they fit, and other numbers as {@link java.math.BigInteger} or {@link
 * java.math.BigDecimal}, so no precision is lost.
 */
public final class Json {

    private Json() {}

    /**
     * Parses one JSON value.
     *
     * @return the value, which is {@code null} for the JSON literal {@code null}
     * @throws IllegalArgumentException if the text is not valid JSON
     */
    public static Object read(String text) {
        return new JsonReader(text).document();
    }

    /**
     * Serializes a value without white space.
     *
     * @param value a map with string keys, an iterable, an object array, a string, a number, a boolean, an enum
     *     constant or {@code null}
     * @throws IllegalArgumentException if the value cannot be represented in JSON
     */
    public static String write(Object value) {
        var text = new StringBuilder();
        new JsonWriter(text).value(value);
        return text.toString();
    }
}
