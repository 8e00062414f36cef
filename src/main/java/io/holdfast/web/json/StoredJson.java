package io.holdfast.web.json;

import io.holdfast.web.RequestMemory;
import java.nio.ByteBuffer;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Parses message bodies and cache values, which were stored without being validated. */
public final class StoredJson {

    /** To detect duplicate names, the parser needs ten times the size of an object with many members. */
    private static final int WIDE_OBJECT_MEMBERS = 2_048;

    /** Values with such objects are parsed one at a time, because that memory is not reserved. */
    private static final ReentrantLock WIDE_OBJECTS = new ReentrantLock();

    private StoredJson() {}

    /**
     * Returns the value as {@link OpaqueJson}, or null unless it can be embedded in a response. A value that a client's
     * parser rejects would make the other items of that response unreadable.
     */
    public static @Nullable JsonNode parse(JsonMapper mapper, ByteBuffer bytes) {
        try (var parser = open(mapper, bytes)) {
            var first = parser.nextToken();
            if (first == null) {
                return null;
            }
            checkPortable(parser);
            JsonNode value = OpaqueJson.isCopied(first)
                    ? OpaqueJson.copy(parser, StoredJson::inspect)
                    : parser.readValueAsTree();
            return parser.nextToken() == null ? value : null;
        } catch (JacksonException _) {
            return null;
        } finally {
            if (WIDE_OBJECTS.isHeldByCurrentThread()) {
                WIDE_OBJECTS.unlock();
            }
        }
    }

    /**
     * Applies a function to the value as a tree, whose memory is reserved until the function returns.
     *
     * @return null if {@link #parse} does not accept the value
     */
    public static <T> @Nullable T withTree(
            JsonMapper mapper, ByteBuffer bytes, RequestMemory memory, Function<JsonNode, T> function) {
        if (parse(mapper, bytes) == null) {
            return null;
        }
        var parser = new MeteredParser(open(mapper, bytes), memory, Integer.MAX_VALUE);
        try (parser) {
            return function.apply(mapper.readTree(parser));
        } finally {
            memory.release(parser.reservedBytes());
        }
    }

    private static JsonParser open(JsonMapper mapper, ByteBuffer bytes) {
        return mapper.createParser(bytes.array(), bytes.arrayOffset() + bytes.position(), bytes.remaining());
    }

    private static void inspect(JsonParser parser) {
        var context = parser.streamReadContext();
        if (context.inObject()
                && context.getEntryCount() == WIDE_OBJECT_MEMBERS
                && !WIDE_OBJECTS.isHeldByCurrentThread()) {
            WIDE_OBJECTS.lock();
        }
        checkPortable(parser);
    }

    private static void checkPortable(JsonParser parser) {
        boolean isPortable = switch (parser.currentToken()) {
            case PROPERTY_NAME, VALUE_STRING -> JsonInput.isWhole(parser.getString());
            case VALUE_NUMBER_FLOAT -> {
                var number = parser.getDecimalValue();
                yield Math.abs(number.precision() - 1L - number.scale()) <= Integer.MAX_VALUE;
            }
            default -> true;
        };
        if (!isPortable) {
            throw new StreamReadException(parser, "other parsers would reject this value");
        }
    }
}
