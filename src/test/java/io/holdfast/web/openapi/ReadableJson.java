package io.holdfast.web.openapi;

import static java.util.stream.Collectors.joining;

import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.StringNode;

/**
 * Formats JSON for reading and diffing: an object or array is written on one line if it fits, otherwise with one
 * member per line.
 */
final class ReadableJson {

    private static final int WIDTH = 120;

    private ReadableJson() {}

    static String of(JsonNode node) {
        return text(node, "", "") + '\n';
    }

    /** @param name the field name before the value, with a colon; empty in arrays */
    private static String text(JsonNode node, String name, String indent) {
        var line = name + line(node);
        if (!node.isContainer() || node.isEmpty() || indent.length() + line.length() < WIDTH) {
            return line;
        }
        var deeper = indent + "  ";
        var members = node.isObject()
                ? node.propertyStream().map(field -> text(field.getValue(), key(field.getKey()), deeper))
                : node.valueStream().map(value -> text(value, "", deeper));
        return name + enclose(node, members.collect(joining(",\n" + deeper, "\n" + deeper, "\n" + indent)));
    }

    private static String line(JsonNode node) {
        if (!node.isContainer()) {
            return node.toString();
        }
        Stream<String> members = node.isObject()
                ? node.propertyStream().map(field -> key(field.getKey()) + line(field.getValue()))
                : node.valueStream().map(ReadableJson::line);
        return enclose(node, members.collect(joining(", ")));
    }

    private static String key(String name) {
        return StringNode.valueOf(name) + ": ";
    }

    private static String enclose(JsonNode node, String members) {
        return node.isObject() ? '{' + members + '}' : '[' + members + ']';
    }
}
