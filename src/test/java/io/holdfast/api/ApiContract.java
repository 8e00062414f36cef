package io.holdfast.api;

import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/**
 * The contract of an OpenAPI document, one line per element: {@code acquireLock: answer field token}. Schema
 * references are resolved, because the structure of schemas does not affect the wire format. Generated clients have
 * a type for each component and a class for each tag, so these names are elements too.
 */
final class ApiContract {

    /** Problem codes appear both in a response's description and in its examples. */
    private static final Pattern CODE = Pattern.compile("`([a-z]+(?:-[a-z]+)*)`");

    private static final int DEPTH_MAX = 12;

    private final JsonNode document;
    private final Set<String> lines = new TreeSet<>();

    private ApiContract(JsonNode document) {
        this.document = document;
    }

    static Set<String> of(JsonNode document) {
        var contract = new ApiContract(document);
        for (var path : document.path("paths").properties()) {
            for (var method : path.getValue().properties()) {
                contract.addOperation(
                        method.getKey().toUpperCase(Locale.ROOT) + " " + path.getKey(), method.getValue());
            }
        }
        for (var kind : document.path("components").properties()) {
            kind.getValue()
                    .propertyNames()
                    .forEach(name -> contract.lines.add("components: " + kind.getKey() + "/" + name));
        }
        return contract.lines;
    }

    private void addOperation(String address, JsonNode operation) {
        var id = operation.path("operationId").asString() + ": ";
        lines.add(id + address);
        lines.add(id + "tags " + operation.path("tags"));
        for (var parameter : operation.path("parameters")) {
            var resolved = resolve(parameter);
            lines.add(id + resolved.path("in").asString() + " parameter "
                    + resolved.path("name").asString());
        }
        resolve(operation.path("requestBody")).path("content").properties().forEach(content -> {
            lines.add(id + "request type " + content.getKey());
            addFields(id + "request field ", "", content.getValue().path("schema"), 0);
        });
        operation
                .path("responses")
                .properties()
                .forEach(response -> addAnswer(id, response.getKey(), resolve(response.getValue())));
    }

    private void addAnswer(String id, String status, JsonNode answer) {
        if (status.startsWith("2")) {
            lines.add(id + "answer status " + status);
            answer.path("headers").propertyNames().forEach(name -> lines.add(id + "answer header " + name));
            answer.path("content").forEach(content -> addFields(id + "answer field ", "", content.path("schema"), 0));
            return;
        }
        Consumer<String> add = code -> lines.add(id + "code " + code + " with status " + status);
        CODE.matcher(answer.path("description").asString(""))
                .results()
                .map(code -> code.group(1))
                .forEach(add);
        answer.path("content")
                .forEach(content -> content.path("examples")
                        .forEach(example -> resolve(example)
                                .path("value")
                                .path("code")
                                .asStringOpt()
                                .ifPresent(add)));
    }

    private void addFields(String prefix, String path, JsonNode schema, int depth) {
        if (depth > DEPTH_MAX) {
            return;
        }
        var resolved = resolve(schema);
        for (var alternatives : new String[] {"allOf", "oneOf", "anyOf"}) {
            resolved.path(alternatives).forEach(part -> addFields(prefix, path, part, depth + 1));
        }
        if (resolved.has("items")) {
            addFields(prefix, path + "[]", resolved.path("items"), depth + 1);
        }
        if (resolved.path("additionalProperties").isObject()) {
            addFields(prefix, path + ".*", resolved.path("additionalProperties"), depth + 1);
        }
        resolved.path("properties").properties().forEach(property -> {
            var field = path.isEmpty() ? property.getKey() : path + "." + property.getKey();
            lines.add(prefix + field);
            addFields(prefix, field, property.getValue(), depth + 1);
        });
    }

    private JsonNode resolve(JsonNode node) {
        var target = node;
        while (target.has("$ref")) {
            target = document.at(target.path("$ref").asString().substring(1));
        }
        return target;
    }
}
