package io.holdfast.web.json;

import java.io.StringWriter;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.NullNode;
import tools.jackson.databind.util.RawValue;

/**
 * Reads a user's value, into which Holdfast does not look. An object or array becomes a single node with its compact
 * text, because a tree would take many times the memory. Numbers keep their notation.
 */
public final class OpaqueJson extends ValueDeserializer<JsonNode> {

    private static final JsonFactory JSON = new JsonFactory();

    @Override
    public JsonNode deserialize(JsonParser parser, DeserializationContext context) {
        return isCopied(parser.currentToken()) ? copy(parser, _ -> {}) : context.readTree(parser);
    }

    @Override
    public JsonNode getNullValue(DeserializationContext context) {
        return NullNode.getInstance();
    }

    @Override
    public @Nullable JsonNode getAbsentValue(DeserializationContext context) {
        return null;
    }

    /** Whether a value that begins with this token is kept as text. */
    static boolean isCopied(JsonToken first) {
        return first.isStructStart() || first.isNumeric();
    }

    /**
     * Copies the object, array or number at whose start the parser is.
     *
     * @param check is called at each token
     */
    static JsonNode copy(JsonParser parser, Consumer<JsonParser> check) {
        var text = new StringWriter();
        try (var generator = JSON.createGenerator(ObjectWriteContext.empty(), text)) {
            copyToken(parser, generator);
            while (!generator.streamWriteContext().inRoot()) {
                var unused = parser instanceof MeteredParser metered ? metered.nextOpaqueToken() : parser.nextToken();
                check.accept(parser);
                copyToken(parser, generator);
            }
        }
        return JsonNodeFactory.instance.rawValueNode(new RawValue(text.toString()));
    }

    private static void copyToken(JsonParser parser, JsonGenerator generator) {
        if (parser.currentToken().isNumeric()) {
            var notation = parser.getString();
            var unused = parser.getNumberValueExact(); // rejects an exponent that is out of range
            generator.writeNumber(notation);
        } else {
            generator.copyCurrentEventExact(parser);
        }
    }
}
