package io.holdfast.web.json;

import java.nio.charset.StandardCharsets;
import java.util.TreeMap;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.io.JsonStringEncoder;

/**
 * Rewrites JSON without white space and with sorted members, without building a tree. Fingerprints of the result are
 * stored with idempotency keys, so it must not change.
 */
final class CanonicalJson {

    private CanonicalJson() {}

    /** Rewrites the value at whose first token the parser is. */
    static byte[] of(JsonParser parser) {
        var text = new StringBuilder();
        append(parser, text);
        return text.toString().getBytes(StandardCharsets.UTF_8);
    }

    private static void append(JsonParser parser, StringBuilder text) {
        switch (parser.currentToken()) {
            case START_OBJECT -> appendObject(parser, text);
            case START_ARRAY -> appendArray(parser, text);
            case VALUE_STRING -> appendString(parser.getString(), text);
            case VALUE_NUMBER_INT -> text.append(parser.getNumberValue());
            case VALUE_NUMBER_FLOAT -> text.append(parser.getDecimalValue());
            default -> text.append(parser.getString());
        }
    }

    private static void appendObject(JsonParser parser, StringBuilder text) {
        var members = new TreeMap<String, StringBuilder>();
        for (var name = parser.nextName(); name != null; name = parser.nextName()) {
            var value = new StringBuilder();
            parser.nextToken();
            append(parser, value);
            members.put(name, value);
        }
        text.append('{');
        while (!members.isEmpty()) {
            var member = members.pollFirstEntry();
            appendString(member.getKey(), text);
            text.append(':').append(member.getValue()).append(members.isEmpty() ? "" : ",");
        }
        text.append('}');
    }

    private static void appendArray(JsonParser parser, StringBuilder text) {
        text.append('[');
        for (var separator = ""; parser.nextToken() != JsonToken.END_ARRAY; separator = ",") {
            append(parser, text.append(separator));
        }
        text.append(']');
    }

    private static void appendString(String value, StringBuilder text) {
        text.append('"')
                .append(JsonStringEncoder.getInstance().quoteAsCharArray(value))
                .append('"');
    }
}
