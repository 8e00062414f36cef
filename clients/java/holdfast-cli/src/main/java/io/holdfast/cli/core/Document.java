package io.holdfast.cli.core;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.cfg.JsonNodeFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.MissingNode;

/**
 * A JSON value. A path is dot-separated, as in {@code holders.0.owner}; an asterisk selects all items of a list, as in
 * {@code holders.*.owner}. What is missing or null reads as empty.
 */
public record Document(JsonNode node) {

    /** Keeps the digits of numbers. */
    public static final JsonMapper JSON = JsonMapper.builder()
            .enable(JsonNodeFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
            .build();

    /** Parses a response. One that is not JSON gives a document without members. */
    public static Document parse(byte[] json) {
        try {
            return new Document(JSON.readTree(json));
        } catch (JacksonException _) {
            return new Document(MissingNode.getInstance());
        }
    }

    /** Returns the JSON of a tree, a map, a list or a scalar. */
    public static String write(Object value) {
        return JSON.writeValueAsString(value);
    }

    public boolean has(String path) {
        return !select(path).isEmpty();
    }

    /** Returns the value at a path without an asterisk. */
    public Document at(String path) {
        return new Document(select(path).stream().findFirst().orElse(MissingNode.getInstance()));
    }

    /** Returns the selected values, joined by commas, as one line that is safe to print. Objects and lists are JSON. */
    public String text(String path) {
        return Formats.printable(exact(path));
    }

    /** Like {@link #text}, but with all characters, for a value that is sent again. */
    public String exact(String path) {
        return select(path).stream()
                .map(value -> value.isString() ? value.stringValue() : value.toString())
                .collect(Collectors.joining(","));
    }

    /** Returns {@link #text} for each path. */
    public List<String> texts(String... paths) {
        return Stream.of(paths).map(this::text).toList();
    }

    /** Returns the rounded number, or 0. */
    public long number(String path) {
        var value = at(path).node;
        return value.isFloatingPointNumber() ? Math.round(value.doubleValue()) : value.asLong(0);
    }

    public boolean isTrue(String path) {
        return exact(path).equals("true");
    }

    /** Returns the items of a list. */
    public List<Document> list(String path) {
        return at(path).node.valueStream().map(Document::new).toList();
    }

    /** Returns the members of this object, in their order. */
    public Map<String, Document> members() {
        var members = new LinkedHashMap<String, Document>();
        node.forEachEntry((name, value) -> members.put(name, new Document(value)));
        return members;
    }

    /** An empty path selects this value. */
    private List<JsonNode> select(String path) {
        List<JsonNode> selected = List.of(node);
        for (var step : path.isEmpty() ? new String[0] : path.split("\\.")) {
            var next = new ArrayList<JsonNode>();
            for (var value : selected) {
                if (step.equals("*")) {
                    value.forEach(next::add);
                } else {
                    boolean isIndex = value.isArray() && Character.isDigit(step.charAt(0));
                    next.add(isIndex ? value.path(Integer.parseInt(step)) : value.path(step));
                }
            }
            selected = next;
        }
        return selected.stream()
                .filter(value -> !value.isMissingNode() && !value.isNull())
                .toList();
    }
}
