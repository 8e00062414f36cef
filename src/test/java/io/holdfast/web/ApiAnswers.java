package io.holdfast.web;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.springframework.http.HttpHeaders;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Validates responses against the OpenAPI document. Stricter than JSON Schema: undeclared fields and headers are violations. */
public final class ApiAnswers {

    /** Standard headers of HTTP and of browser security. */
    private static final Set<String> NOT_OURS = Set.of(
            "cache-control",
            "connection",
            "content-length",
            "content-security-policy",
            "content-type",
            "date",
            "keep-alive",
            "referrer-policy",
            "transfer-encoding",
            "vary",
            "x-content-type-options",
            "x-frame-options");

    /** Message attributes, whose names users choose. */
    private static final Pattern OF_USERS = Pattern.compile("holdfast-attribute-.*|ce-.*");

    /** Marks a response whose body is a raw message. */
    private static final String RECEIPT = "Holdfast-Receipt";

    private static final Pattern PLACE = Pattern.compile("\\{[^}]+}");
    private static final Set<String> WORDS_ABOUT = Set.of("description", "example", "default", "format");

    private final JsonNode document;

    public ApiAnswers(JsonNode document) {
        this.document = document;
    }

    /**
     * Returns the differences between a response and the document; empty if it conforms or no operation matches the
     * path.
     */
    public List<String> violations(
            String method, String path, int status, Map<String, List<String>> headers, String body) {
        var operation = operation(method, path);
        if (operation.isEmpty()) {
            return List.of();
        }
        var responses = operation.get().path("responses");
        var response = resolve(responses.path(Integer.toString(status)));
        if (response.isMissingNode()) {
            return List.of("%d is none of %s".formatted(status, responses.propertyNames()));
        }
        var wrong = new ArrayList<String>();
        headers.keySet().stream()
                .map(name -> name.toLowerCase(Locale.ROOT))
                .filter(name ->
                        !NOT_OURS.contains(name) && !OF_USERS.matcher(name).matches())
                .filter(name ->
                        response.path("headers").propertyNames().stream().noneMatch(name::equalsIgnoreCase))
                .forEach(name -> wrong.add("%d has no header %s".formatted(status, name)));
        if (!body.isEmpty()) {
            checkBody(response, status, headers, body, wrong);
        }
        return wrong;
    }

    /** Returns the differences between a value and a schema of the document. */
    public List<String> violations(JsonNode schema, JsonNode value) {
        var wrong = new ArrayList<String>();
        check("", schema, value, wrong);
        return wrong;
    }

    private static String type(Map<String, List<String>> headers) {
        return headers.entrySet().stream()
                .filter(header -> HttpHeaders.CONTENT_TYPE.equalsIgnoreCase(header.getKey()))
                .map(header -> header.getValue().getFirst().replaceFirst("\\s*;.*", ""))
                .findFirst()
                .orElse("none");
    }

    private void checkBody(
            JsonNode response, int status, Map<String, List<String>> headers, String body, List<String> wrong) {
        var type = type(headers);
        var content = response.path("content");
        if (headers.keySet().stream().anyMatch(RECEIPT::equalsIgnoreCase)) {
            return;
        }
        if (content.has(type) && type.endsWith("json")) {
            try {
                check("", content.path(type).path("schema"), JsonMapper.shared().readTree(body), wrong);
            } catch (JacksonException e) {
                wrong.add("the body is no JSON: " + e.getOriginalMessage());
            }
        } else if (!content.has(type) && !content.has("*/*")) {
            wrong.add("%d has no body of type %s".formatted(status, type));
        }
    }

    /** The operation of a request: of several that match, the one with the fewest path variables. */
    private Optional<JsonNode> operation(String method, String target) {
        var path = target.replaceFirst("[?].*", "");
        return document.path("paths").properties().stream()
                .filter(one -> one.getValue().has(method.toLowerCase(Locale.ROOT)))
                .filter(one -> form(one.getKey()).matcher(path).matches())
                .min((one, other) -> places(one.getKey()) - places(other.getKey()))
                .map(one -> one.getValue().path(method.toLowerCase(Locale.ROOT)));
    }

    private static Pattern form(String path) {
        return Pattern.compile("\\Q" + PLACE.matcher(path).replaceAll("\\\\E[^/]+\\\\Q") + "\\E");
    }

    private static int places(String path) {
        return (int) PLACE.matcher(path).results().count();
    }

    private JsonNode resolve(JsonNode node) {
        return resolve(document, node);
    }

    /** Resolves the node if it is a {@code $ref}; else returns the node itself. */
    public static JsonNode resolve(JsonNode document, JsonNode node) {
        return node.has("$ref") ? document.at(node.path("$ref").asString().substring(1)) : node;
    }

    /** The parameters of an operation; those that several operations share are references in the document. */
    public static List<JsonNode> parameters(JsonNode document, JsonNode operation) {
        return operation
                .path("parameters")
                .valueStream()
                .map(parameter -> resolve(document, parameter))
                .toList();
    }

    private void check(String where, JsonNode reference, JsonNode value, List<String> wrong) {
        var schema = resolve(reference);
        for (var word : schema.properties()) {
            switch (word.getKey()) {
                case "type" -> {
                    if (!hasType(word.getValue(), value)) {
                        wrong.add("%s is no %s but %s".formatted(where, word.getValue(), value));
                    }
                }
                case "enum" -> {
                    if (!value.isNull() && word.getValue().valueStream().noneMatch(value::equals)) {
                        wrong.add("%s is none of %s but %s".formatted(where, word.getValue(), value));
                    }
                }
                case "required" ->
                    word.getValue()
                            .valueStream()
                            .filter(name -> !value.has(name.asString()))
                            .forEach(name -> wrong.add("%s has no %s".formatted(where, name)));
                case "items" -> {
                    for (int i = 0; i < value.size(); i++) {
                        check(where + "[" + i + "]", word.getValue(), value.get(i), wrong);
                    }
                }
                case "anyOf" -> {
                    if (word.getValue()
                            .valueStream()
                            .noneMatch(one -> violations(one, value).isEmpty())) {
                        wrong.add("%s is none of %s but %s".formatted(where, word.getValue(), value));
                    }
                }
                case "properties" -> checkFields(where, schema, value, wrong);
                case "additionalProperties" ->
                    value.propertyStream()
                            .forEach(field ->
                                    check(where + "." + field.getKey(), word.getValue(), field.getValue(), wrong));
                default -> {
                    if (!WORDS_ABOUT.contains(word.getKey())) {
                        throw new IllegalStateException("this does not know the word " + word.getKey());
                    }
                }
            }
        }
    }

    private void checkFields(String where, JsonNode schema, JsonNode value, List<String> wrong) {
        for (var field : value.properties()) {
            var form = schema.path("properties").path(field.getKey());
            if (form.isMissingNode()) {
                wrong.add("%s.%s is not declared: %s".formatted(where, field.getKey(), field.getValue()));
            } else {
                check(where + "." + field.getKey(), form, field.getValue(), wrong);
            }
        }
    }

    private static boolean hasType(JsonNode types, JsonNode value) {
        return types.isArray()
                ? types.valueStream().anyMatch(type -> isOf(type.asString(), value))
                : isOf(types.asString(), value);
    }

    private static boolean isOf(String type, JsonNode value) {
        return switch (type) {
            case "object" -> value.isObject();
            case "array" -> value.isArray();
            case "string" -> value.isString();
            case "boolean" -> value.isBoolean();
            case "integer" -> value.isIntegralNumber();
            case "number" -> value.isNumber();
            case "null" -> value.isNull();
            default -> throw new IllegalStateException("this does not know the type " + type);
        };
    }
}
