package io.holdfast.conformance;

import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Reads JSON, and compares it with the patterns of scenarios. */
final class JsonPatterns {

    static final JsonMapper JSON = JsonMapper.builder().build();

    private JsonPatterns() {}

    static ObjectNode object(Map<String, ?> members) {
        return JSON.valueToTree(members);
    }

    /**
     * An object may have more members than its pattern, but an array must have the same length. Null also matches a
     * missing member, and a string that starts with a tilde is a regular expression to find.
     */
    static boolean matches(JsonNode pattern, JsonNode actual) {
        if (pattern.isObject()) {
            return actual.isObject()
                    && pattern.propertyStream().allMatch(it -> matches(it.getValue(), actual.path(it.getKey())));
        }
        if (pattern.isArray()) {
            return actual.isArray()
                    && actual.size() == pattern.size()
                    && IntStream.range(0, pattern.size()).allMatch(i -> matches(pattern.get(i), actual.get(i)));
        }
        if (pattern.isString() && pattern.asString().startsWith("~")) {
            return actual.isString() && finds(pattern.asString().substring(1), actual.asString());
        }
        return pattern.equals(actual) || (pattern.isNull() && actual.isMissingNode());
    }

    static boolean finds(String expression, String text) {
        return Pattern.compile(expression).matcher(text).find();
    }
}
