package io.holdfast.memory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** An operation of the API document, and what the document says about the size and duration of its requests. */
record ApiOperation(String method, String template, JsonNode definition) {

    private static final JsonNode DOCUMENT = read();
    private static final Pattern PATH_PARAMETER = Pattern.compile("\\{(\\w+)}");
    private static final Pattern RANGE = Pattern.compile("1 to (\\d+)");
    private static final Set<String> WAIT_FIELDS = Set.of("wait", "poll", "Prefer");

    /** Where a body can have a collection or a long text: the JSON before and after it. */
    record Slot(String before, String type, String after) {}

    private static JsonNode read() {
        try {
            return JsonMapper.shared().readTree(Files.readString(Path.of("docs/openapi.json")));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static List<ApiOperation> all() {
        return DOCUMENT.path("paths")
                .propertyStream()
                .flatMap(path -> path.getValue()
                        .propertyStream()
                        .map(method -> new ApiOperation(
                                method.getKey().toUpperCase(Locale.ROOT), path.getKey(), method.getValue())))
                .toList();
    }

    private static JsonNode resolved(JsonNode node) {
        return node.has("$ref") ? DOCUMENT.at(node.path("$ref").asString().substring(1)) : node;
    }

    String id() {
        return definition.path("operationId").asString();
    }

    private Stream<JsonNode> parameters(String place) {
        return definition
                .path("parameters")
                .valueStream()
                .map(ApiOperation::resolved)
                .filter(parameter -> parameter.path("in").asString().equals(place));
    }

    List<String> queryParameters() {
        return parameters("query")
                .map(parameter -> parameter.path("name").asString())
                .toList();
    }

    /** The path with the given values of its parameters, and otherwise their examples. */
    String path(Map<String, String> values) {
        return PATH_PARAMETER.matcher(template).replaceAll(match -> {
            var name = match.group(1);
            return values.getOrDefault(
                    name,
                    parameters("path")
                            .filter(parameter ->
                                    parameter.path("name").asString().equals(name))
                            .findFirst()
                            .orElseThrow()
                            .path("example")
                            .asString("1"));
        });
    }

    /** The query that asks for the largest page; empty if the operation has no pages. */
    String largestPage() {
        return parameters("query")
                .filter(parameter -> parameter.path("name").asString().equals("limit"))
                .map(limit -> RANGE.matcher(limit.path("description").asString()))
                .map(range ->
                        "?limit=" + range.results().findFirst().orElseThrow().group(1))
                .findFirst()
                .orElse("");
    }

    List<String> contentTypes() {
        return List.copyOf(definition.at("/requestBody/content").propertyNames());
    }

    private JsonNode json() {
        return definition.at("/requestBody/content").path("application/json");
    }

    String exampleBody() {
        return json().path("examples")
                .valueStream()
                .findFirst()
                .map(example -> example.path("value").toString())
                .orElse("{}");
    }

    /** Every array, map and free-form value of the body, and its first text. */
    List<Slot> slots() {
        var slots = new ArrayList<Slot>();
        if (json().has("schema")) {
            collect(json().path("schema"), "", "", slots);
        }
        var text = slots.stream().filter(slot -> slot.type().equals("string")).findFirst();
        slots.removeIf(slot -> slot.type().equals("string"));
        text.ifPresent(slots::add);
        return slots;
    }

    private static void collect(JsonNode reference, String before, String after, List<Slot> slots) {
        var schema = resolved(reference);
        var type = schema.path("type").asString("any");
        if (schema.has("properties")) {
            schema.path("properties")
                    .forEachEntry((name, member) -> collect(member, before + "{\"" + name + "\":", "}" + after, slots));
        } else if (Set.of("array", "object", "any", "string").contains(type) && !schema.has("oneOf")) {
            slots.add(new Slot(before, type, after));
        }
        if (type.equals("array")) {
            collect(schema.path("items"), before + "[", "]" + after, slots);
        }
    }

    boolean canWait() {
        var names = Stream.concat(parameters("query"), parameters("header"))
                .map(parameter -> parameter.path("name").asString());
        var fields = resolved(json().path("schema")).path("properties").propertyNames();
        return Stream.concat(names, fields.stream()).anyMatch(WAIT_FIELDS::contains);
    }

    boolean canStream() {
        return definition.at("/responses/200/content").has("text/event-stream");
    }

    @Override
    public String toString() {
        return id();
    }
}
