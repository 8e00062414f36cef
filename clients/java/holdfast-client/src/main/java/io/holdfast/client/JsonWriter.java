package io.holdfast.client;

import java.util.Arrays;
import java.util.Map;

/** Appends JSON to a string builder. */
final class JsonWriter {

    private final StringBuilder text;

    JsonWriter(StringBuilder text) {
        this.text = text;
    }

    void value(Object value) {
        if (value == null || value instanceof Boolean) {
            text.append(value);
        } else if (value instanceof CharSequence || value instanceof Character) {
            string(value.toString());
        } else if (value instanceof Number number) {
            number(number);
        } else if (value instanceof Map<?, ?> members) {
            object(members);
        } else if (value instanceof Iterable<?> items) {
            array(items);
        } else if (value instanceof Object[] items) {
            array(Arrays.asList(items));
        } else if (value instanceof Enum<?> constant) {
            string(constant.name());
        } else {
            throw new IllegalArgumentException(
                    "cannot serialize " + value.getClass().getName()
                            + " as JSON; pass a map, list, string, number or boolean, or use a JSON library and Content.jsonText");
        }
    }

    private void number(Number number) {
        var written = number.toString();
        if (written.endsWith("NaN") || written.endsWith("Infinity")) {
            throw new IllegalArgumentException("JSON cannot represent the number " + written);
        }
        text.append(written);
    }

    private void object(Map<?, ?> members) {
        text.append('{');
        var separator = "";
        for (var member : members.entrySet()) {
            if (!(member.getKey() instanceof CharSequence name)) {
                throw new IllegalArgumentException(
                        "the name of a JSON member must be a string, but is " + member.getKey());
            }
            text.append(separator);
            string(name.toString());
            text.append(':');
            value(member.getValue());
            separator = ",";
        }
        text.append('}');
    }

    private void array(Iterable<?> items) {
        text.append('[');
        var separator = "";
        for (var item : items) {
            text.append(separator);
            value(item);
            separator = ",";
        }
        text.append(']');
    }

    private void string(String value) {
        text.append('"');
        for (int at = 0; at < value.length(); at++) {
            char next = value.charAt(at);
            switch (next) {
                case '"' -> text.append("\\\"");
                case '\\' -> text.append("\\\\");
                case '\n' -> text.append("\\n");
                case '\r' -> text.append("\\r");
                case '\t' -> text.append("\\t");
                default -> {
                    if (next < ' ') {
                        text.append(String.format("\\u%04x", (int) next));
                    } else {
                        text.append(next);
                    }
                }
            }
        }
        text.append('"');
    }
}
