package io.holdfast.web;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import org.springframework.web.util.UriUtils;

/** Decodes and encodes header values: the servlet container reads their bytes as Latin-1, but clients send UTF-8. */
public final class HeaderText {

    private HeaderText() {}

    /**
     * Percent-encodes a value for forwarding: the HTTP client that nodes use replaces non-ASCII characters with
     * question marks.
     */
    public static String ascii(String value) {
        if (value.chars().allMatch(c -> c < 0x80)) {
            return value;
        }
        var encoded = new StringBuilder();
        value.chars()
                .forEach(octet -> encoded.append(
                        octet < 0x80 ? String.valueOf((char) octet) : String.format(Locale.ROOT, "%%%02X", octet)));
        return encoded.toString();
    }

    /**
     * Decodes a header value as UTF-8.
     *
     * @param header its name, for the error message
     * @param value as the container decoded it
     * @throws ProblemException if the bytes are not UTF-8
     */
    public static String utf8(String header, String value) {
        if (value.chars().allMatch(c -> c < 0x80)) {
            return value;
        }
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(value.getBytes(StandardCharsets.ISO_8859_1)))
                    .toString();
        } catch (CharacterCodingException _) {
            throw ProblemException.badRequest("the header " + header + " is not UTF-8; encode it as UTF-8");
        }
    }

    /** Decodes a name in a header: percent-encoded as in a path, or plain UTF-8. */
    public static String name(String header, String value) {
        try {
            return UriUtils.decode(utf8(header, value), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException _) {
            throw ProblemException.badRequest(
                    "the name in " + header + " must be percent-encoded as in a path, with %25 for a"
                            + " percent sign; cannot decode " + RequestInput.quoted(value));
        }
    }
}
