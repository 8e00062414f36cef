package io.holdfast.web.json;

import io.holdfast.core.Text;
import io.holdfast.web.BufferedRequest;
import io.holdfast.web.ProblemException;
import io.holdfast.web.RequestMemory;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.reader.UnicodeReader;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonPointer;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.util.RawValue;

/** Parses and validates JSON request bodies, the same way for all operations. */
public final class JsonInput {

    /** A request body whose items are checked one by one, so that an invalid one does not fail the others. */
    public interface Itemized {}

    /** A request body whose number of fields and elements only its size limits, like that of a {@link JsonNode}. */
    public interface Document {}

    private static final byte[] EMPTY = "{}".getBytes(StandardCharsets.US_ASCII);

    /** Well above the tokens of the largest batch, apart from its values. */
    private static final int TOKENS_MAX = 100_000;

    /** A body is in memory as parsed strings, as their bytes, and in its canonical form. */
    private static final int COPIES = 3;

    private final JsonMapper mapper;

    public JsonInput(JsonMapper mapper) {
        this.mapper = mapper;
    }

    public ObjectReader readerFor(Class<?> type) {
        return mapper.readerFor(type);
    }

    /** Whether the body has no content: it is blank, {@code {}} or {@code null}. */
    public static boolean isEmpty(byte[] body) {
        if (isBlank(body)) {
            return true;
        }
        try {
            var tree = JsonMapper.shared().readTree(body);
            return tree.isNull() || tree.isMissingNode() || (tree.isObject() && tree.isEmpty());
        } catch (JacksonException _) {
            return false;
        }
    }

    /** Whether the body is empty or only white space. */
    static boolean isBlank(byte[] body) {
        for (byte octet : body) {
            if (octet != ' ' && octet != '\n' && octet != '\r' && octet != '\t') {
                return false;
            }
        }
        return true;
    }

    /**
     * Reads the body of a request as JSON, whatever its content type; an empty body counts as {@code {}}. From then on the
     * fingerprint of the request covers the canonical JSON, not the way it was written.
     *
     * @throws ProblemException if it cannot be parsed, or if a page of another site sent it with a content type other than JSON
     */
    public <T> T read(BufferedRequest bufferedRequest, ObjectReader reader) {
        if (!reader.getValueType().isTypeOrSubTypeOf(Itemized.class)) {
            checkText(bufferedRequest.body());
        }
        return readParts(bufferedRequest, reader);
    }

    /**
     * Reads a JSON body whose parts are read one by one with {@link #convert}, so that an error in one part does not
     * affect the others.
     */
    public <T> T readParts(BufferedRequest bufferedRequest, ObjectReader reader) {
        var memory = RequestMemory.of(bufferedRequest);
        memory.reserve((long) COPIES * bufferedRequest.body().length);
        T value = read(bufferedRequest.body(), reader, memory);
        fingerprintCanonicalForm(bufferedRequest);
        return value;
    }

    /** Reads an optional JSON body; returns null if there is none, which has the same fingerprint as {@code {}}. */
    public <T> @Nullable T readIfSent(BufferedRequest bufferedRequest, ObjectReader reader) {
        if (!isBlank(bufferedRequest.body())) {
            return read(bufferedRequest, reader);
        }
        fingerprintCanonicalForm(bufferedRequest);
        return null;
    }

    private void fingerprintCanonicalForm(BufferedRequest bufferedRequest) {
        bufferedRequest.fingerprintBy(() -> canonical(bufferedRequest.body()));
    }

    public <T> T read(byte[] json, Class<T> type, RequestMemory memory) {
        memory.reserve((long) COPIES * json.length);
        checkText(json);
        return read(json, mapper.readerFor(type), memory);
    }

    private static <T> T read(byte[] json, ObjectReader reader, RequestMemory memory) {
        var type = reader.getValueType();
        boolean isDocument = type.isTypeOrSubTypeOf(Document.class) || type.hasRawClass(JsonNode.class);
        int tokensMax = isDocument ? Integer.MAX_VALUE : TOKENS_MAX;
        try (var parser = new MeteredParser(reader.createParser(isBlank(json) ? EMPTY : json), memory, tokensMax)) {
            var value = reader.<@Nullable T>readValue(parser);
            return value == null ? reader.readValue(EMPTY) : value;
        } catch (JacksonException e) {
            throw e.getCause() instanceof ProblemException refusal
                    ? refusal
                    : ProblemException.badRequest(JsonErrorText.explain(e, json));
        }
    }

    /** Converts one part of a JSON document that was read before. */
    public <T> T convert(JsonNode part, Class<T> type) {
        if (part.isNull()) {
            throw ProblemException.badRequest("null where an object is required");
        }
        try (var parser = mapper.treeAsTokens(part)) {
            checkText(parser);
            return mapper.treeToValue(part, type);
        } catch (JacksonException e) {
            throw ProblemException.badRequest(JsonErrorText.explain(e, EMPTY));
        }
    }

    /** Decodes a text body: UTF-8, or UTF-16 with a byte order mark. */
    public static String text(byte[] body) {
        try (var reader = new UnicodeReader(new ByteArrayInputStream(body))) {
            return reader.readAllAsString();
        } catch (IOException _) {
            throw ProblemException.badRequest("the body is neither UTF-8 nor UTF-16; send or save it as UTF-8");
        }
    }

    /** Canonical JSON: the same bytes whatever the white space and the order of members. */
    private byte[] canonical(byte[] json) {
        if (isBlank(json)) {
            return EMPTY;
        }
        try (var parser = mapper.createParser(json)) {
            return parser.nextToken() == JsonToken.VALUE_NULL ? EMPTY : CanonicalJson.of(parser);
        }
    }

    /** Rejects unpaired surrogates in one part of a JSON document. */
    public static void checkText(JsonMapper mapper, JsonNode part) {
        try (var parser = mapper.treeAsTokens(part)) {
            checkText(parser);
        }
    }

    /** Rejects unpaired surrogates in JSON. Text that is not JSON passes: the parser rejects it later. */
    public void checkText(byte[] json) {
        if (mayHaveSurrogates(json)) {
            try (var parser = mapper.createParser(json)) {
                checkText(parser);
            } catch (JacksonException _) {
                // the parser that needs JSON reports the error
            }
        }
    }

    /**
     * JSON can escape an unpaired surrogate, but that is not a character: it could not be returned as it came, and other
     * programs treat it unpredictably (RFC 8259, 8.2).
     */
    private static void checkText(JsonParser parser) {
        checkText(parser, JsonPointer.empty());
    }

    private static void checkText(JsonParser parser, JsonPointer parent) {
        for (var token = parser.nextToken(); token != null; token = parser.nextToken()) {
            if (token == JsonToken.VALUE_EMBEDDED_OBJECT
                    && parser.getEmbeddedObject() instanceof RawValue opaque
                    && opaque.rawValue() instanceof String json
                    && !isWhole(json)) {
                try (var inner = JsonMapper.shared().createParser(json)) {
                    checkText(inner, parser.streamReadContext().pathAsPointer());
                }
            }
            boolean isText = token == JsonToken.PROPERTY_NAME || token == JsonToken.VALUE_STRING;
            if (isText && !isWhole(parser.getString())) {
                throw ProblemException.badRequest(JsonErrorText.field(
                                parent.append(parser.streamReadContext().pathAsPointer()))
                        + " has half a surrogate pair, which is not a valid character: "
                        + "write both halves, such as \\ud83d\\ude00, or the character itself");
            }
        }
    }

    /**
     * A quick scan for possible surrogates: an escape that begins with d, the UTF-8 bytes of one, or a zero byte, as in UTF-16.
     */
    private static boolean mayHaveSurrogates(byte[] json) {
        for (int i = 0; i + 2 < json.length; i++) {
            if ((json[i] == '\\' && json[i + 1] == 'u' && (json[i + 2] | 0x20) == 'd')
                    || (json[i] == (byte) 0xed && (json[i + 1] & 0xff) >= 0xa0)
                    || json[i] == 0) {
                return true;
            }
        }
        return false;
    }

    static boolean isWhole(String text) {
        return Text.bytesOf(text) >= 0;
    }
}
