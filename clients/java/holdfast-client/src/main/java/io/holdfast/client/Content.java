package io.holdfast.client;

import java.nio.charset.StandardCharsets;
import java.util.Base64;

/**
 * The body of a message or the value of a cache entry. The factory methods throw {@link IllegalArgumentException} for
 * text with an unpaired surrogate.
 *
 * @param type the media type, such as {@code application/json}
 * @param bytes the content; the array is not copied
 */
public record Content(String type, byte[] bytes) {

    static final String JSON = "application/json";

    /** Returns JSON content for maps, lists, strings, numbers and booleans; see {@link Json#write}. */
    public static Content json(Object value) {
        return jsonText(Json.write(value));
    }

    /** Returns JSON content for text that is already serialized. */
    public static Content jsonText(String json) {
        return new Content(JSON, Utf8.encode(json));
    }

    /** Returns plain text content, encoded in UTF-8. */
    public static Content text(String text) {
        return new Content("text/plain;charset=utf-8", Utf8.encode(text));
    }

    /** Returns the content decoded as UTF-8. */
    public String text() {
        return new String(bytes, StandardCharsets.UTF_8);
    }

    /**
     * Returns the content parsed as JSON; see {@link Json#read}.
     *
     * @throws IllegalArgumentException if the content is not valid JSON
     */
    public Object json() {
        return Json.read(text());
    }

    /** Extracts content that a response embeds in the given member, as JSON, text or Base64. */
    static Content decode(JsonObject item, String member) {
        var bytes = switch (item.text(member + "Encoding")) {
            case "json" -> Json.write(item.members().get(member)).getBytes(StandardCharsets.UTF_8);
            case "base64" -> Base64.getDecoder().decode(item.text(member));
            default -> item.text(member).getBytes(StandardCharsets.UTF_8);
        };
        return new Content(item.text("contentType"), bytes);
    }

    String base64() {
        return Base64.getEncoder().encodeToString(bytes);
    }

    @Override
    public String toString() {
        return type + ", " + bytes.length + " bytes";
    }
}
