package io.holdfast.web.json;

import io.holdfast.core.NearestName;
import io.holdfast.web.JsonMembers;
import io.holdfast.web.RequestInput;
import io.swagger.v3.oas.annotations.media.Schema;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonPointer;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.databind.exc.InvalidFormatException;
import tools.jackson.databind.exc.MismatchedInputException;
import tools.jackson.databind.exc.UnrecognizedPropertyException;

/** Turns Jackson's exceptions into error messages for the author of a JSON body. */
final class JsonErrorText {

    private static final Pattern FEATURE_ADVICE = Pattern.compile(": [^:]*Feature.*");

    private JsonErrorText() {}

    static String explain(JacksonException e, byte[] json) {
        return switch (e) {
            case UnrecognizedPropertyException unknown ->
                "there is no field \"" + unknown.getPropertyName() + "\" here; this request takes " + known(unknown)
                        + suggestion(unknown);
            case InvalidFormatException invalid ->
                field(invalid) + " must be " + expected(invalid) + ", not " + shown(invalid.getValue()) + at(invalid);
            case MismatchedInputException mismatched ->
                field(mismatched) + " must be " + expected(mismatched) + at(mismatched);
            case StreamConstraintsException large ->
                "the body exceeds a limit of the JSON parser" + at(large) + ": " + large.getOriginalMessage();
            case StreamReadException number
            when number.getCause() instanceof NumberFormatException ->
                "the exponent of a number in the body is too large" + at(number) + "; send it as a string";
            default ->
                isUtf8(json)
                        ? "the body is not JSON" + at(e) + ": " + cause(e)
                        : "the body is neither UTF-8 nor UTF-16" + at(e) + "; send or save it as UTF-8";
        };
    }

    /** Jackson's message without its advice to enable a feature, which only the server could do. */
    private static String cause(JacksonException e) {
        return FEATURE_ADVICE.matcher(e.getOriginalMessage()).replaceFirst("");
    }

    private static boolean isUtf8(byte[] json) {
        try {
            var unused = StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(json));
            return true;
        } catch (CharacterCodingException _) {
            return false;
        }
    }

    private static String known(UnrecognizedPropertyException e) {
        var fields = e.getKnownPropertyIds();
        return fields == null
                ? "none"
                : fields.stream().map(Object::toString).sorted().collect(Collectors.joining(", "));
    }

    private static String suggestion(UnrecognizedPropertyException e) {
        var fields = e.getKnownPropertyIds();
        return fields == null
                ? ""
                : NearestName.suggestion(
                        e.getPropertyName(),
                        fields.stream().map(Object::toString).toList());
    }

    /** The path to the field, such as {@code "messages[2].delay"}. */
    private static String field(JacksonException e) {
        var path = new StringBuilder();
        e.getPath().forEach(step -> append(path, step.getPropertyName(), step.getIndex()));
        return quoted(path);
    }

    static String field(JsonPointer pointer) {
        var path = new StringBuilder();
        for (var at = pointer; at != null && !at.matches(); at = at.tail()) {
            append(path, at.getMatchingIndex() < 0 ? at.getMatchingProperty() : null, at.getMatchingIndex());
        }
        return quoted(path);
    }

    private static void append(StringBuilder path, @Nullable String property, int index) {
        if (property == null) {
            path.append('[').append(index).append(']');
        } else {
            path.append(path.isEmpty() ? "" : ".").append(property);
        }
    }

    private static String quoted(StringBuilder path) {
        return path.isEmpty() ? "the body" : "\"" + path + "\"";
    }

    private static String expected(MismatchedInputException e) {
        Class<?> type = e.getTargetType();
        if (type == null) {
            return "of another type";
        }
        if (type.isEnum()) {
            return "one of "
                    + Arrays.stream(type.getEnumConstants())
                            .map(Object::toString)
                            .collect(Collectors.joining(", "));
        }
        if (type == String.class) {
            var meaning = meaning(e);
            return "a string in quotes" + (meaning.isEmpty() ? "" : " (" + meaning + ")");
        }
        if (type == Boolean.class) {
            return "true or false";
        }
        if (Number.class.isAssignableFrom(type)) {
            return "a whole number" + (type == Integer.class ? " of at most 32 bits" : " of at most 64 bits");
        }
        return type.isArray() || Iterable.class.isAssignableFrom(type) ? "an array" : "an object";
    }

    /** A hint from the field's OpenAPI documentation: its allowed values or an example. */
    private static String meaning(MismatchedInputException e) {
        var step = e.getPath().isEmpty() ? null : e.getPath().getLast();
        if (step == null || !(step.from() instanceof Class<?> owner) || !owner.isRecord()) {
            return "";
        }
        return Arrays.stream(owner.getRecordComponents())
                .filter(member -> JsonMembers.name(member).equals(step.getPropertyName()))
                .map(member -> member.getAccessor().getAnnotation(Schema.class))
                .filter(Objects::nonNull)
                .map(schema -> schema.description()
                        + (schema.example().isEmpty() ? "" : "; for example \"" + schema.example() + "\""))
                .findFirst()
                .orElse("");
    }

    private static String shown(@Nullable Object value) {
        return value instanceof String text ? RequestInput.quoted(text) : RequestInput.shortened(String.valueOf(value));
    }

    private static String at(JacksonException e) {
        var location = e.getLocation();
        return location == null || location.getLineNr() < 1
                ? ""
                : " (line " + location.getLineNr() + ", column " + location.getColumnNr() + ")";
    }
}
