package io.holdfast.cache.web;

import io.holdfast.cache.EntryContent;
import io.holdfast.cache.access.ReadResult;
import io.holdfast.cache.service.BatchReader.ItemRead;
import io.holdfast.cache.service.ValueCompression;
import io.holdfast.cache.web.BatchController.PutItem;
import io.holdfast.cache.web.CacheResponses.ItemView;
import io.holdfast.web.ProblemException;
import io.holdfast.web.RequestInput;
import io.holdfast.web.json.JsonInput;
import io.holdfast.web.json.StoredJson;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.JsonNodeFactory;

/**
 * Converts values to and from JSON: JSON values stay as they are, texts become strings, and everything else is encoded
 * in base64.
 */
final class JsonValues {

    private static final int OK = 200;

    /** The encoding of a value in JSON. */
    private enum Encoding {
        JSON,
        TEXT,
        BASE64
    }

    private final JsonMapper mapper;

    JsonValues(JsonMapper mapper) {
        this.mapper = mapper;
    }

    EntryContent read(PutItem item) {
        var value = RequestInput.required("value", item.value());
        JsonInput.checkText(mapper, value);
        var encoding = RequestInput.choice(
                "valueEncoding", item.valueEncoding(), value.isString() ? Encoding.TEXT : Encoding.JSON);
        return switch (encoding) {
            case JSON -> ValueCompression.content(type(item, "application/json"), mapper.writeValueAsBytes(value));
            case TEXT ->
                ValueCompression.content(
                        type(item, "text/plain;charset=utf-8"), text(value).getBytes(StandardCharsets.UTF_8));
            case BASE64 ->
                ValueCompression.content(type(item, "application/octet-stream"), octets("value", text(value)));
        };
    }

    private static String type(PutItem item, String usual) {
        return item.contentType() == null ? usual : item.contentType();
    }

    private static String text(JsonNode value) {
        if (!value.isString()) {
            throw ProblemException.badRequest("\"value\" must be a string if its encoding is text or base64");
        }
        return value.asString();
    }

    static byte[] octets(String field, String text) {
        try {
            return Base64.getDecoder().decode(text);
        } catch (IllegalArgumentException _) {
            throw ProblemException.badRequest("\"" + field + "\" is not base64: " + RequestInput.quoted(text));
        }
    }

    /** A value as JSON, and the name of its encoding. */
    record Encoded(JsonNode value, String encoding) {}

    /** @param isBase64 whether to encode any value in base64 */
    Encoded encode(ByteBuffer value, String contentType, boolean isBase64) {
        var kind = contentType.toLowerCase(Locale.ROOT);
        JsonNode node = !isBase64 && kind.contains("json") ? StoredJson.parse(mapper, value) : null;
        var encoding = node == null ? Encoding.TEXT : Encoding.JSON;
        if (node == null) {
            var text = isBase64 ? null : utf8(value);
            encoding = text == null ? Encoding.BASE64 : Encoding.TEXT;
            node = JsonNodeFactory.instance.stringNode(
                    text == null
                            ? StandardCharsets.US_ASCII
                                    .decode(Base64.getEncoder().encode(value.duplicate()))
                                    .toString()
                            : text);
        }
        return new Encoded(node, RequestInput.word(encoding));
    }

    ItemView view(ItemRead.Found found, boolean isBase64) {
        var readResult = found.entry();
        var encoded = encode(found.value(), found.contentType(), isBase64);
        return new ItemView(
                found.key(),
                OK,
                null,
                null,
                Long.toString(readResult.version()),
                encoded.value(),
                encoded.encoding(),
                found.contentType(),
                readResult.tags(),
                readResult.ageMillis(),
                readResult.remainingMillis() == ReadResult.NEVER_EXPIRES ? null : readResult.remainingMillis(),
                ItemView.copyMillis(found.copyMillis()));
    }

    private static @Nullable String utf8(ByteBuffer value) {
        try {
            return StandardCharsets.UTF_8.newDecoder().decode(value.duplicate()).toString();
        } catch (CharacterCodingException _) {
            return null;
        }
    }
}
