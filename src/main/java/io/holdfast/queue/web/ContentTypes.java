package io.holdfast.queue.web;

import io.holdfast.web.HeaderText;
import io.holdfast.web.ProblemException;
import io.holdfast.web.RequestInput;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/** Classifies content types, and encodes and decodes text in header values. */
final class ContentTypes {

    private static final char FIRST_VISIBLE = 0x20;
    private static final char LAST_VISIBLE = 0x7e;

    private ContentTypes() {}

    private static String essence(String contentType) {
        int end = contentType.indexOf(';');
        return (end < 0 ? contentType : contentType.substring(0, end)).strip().toLowerCase(Locale.ROOT);
    }

    static boolean is(String contentType, String essence) {
        return essence(contentType).equals(essence);
    }

    static boolean isJson(String contentType) {
        var essence = essence(contentType);
        return essence.equals("application/json") || essence.endsWith("+json");
    }

    /** Includes the form type, which curl sends by default. */
    static boolean isText(String contentType) {
        var essence = essence(contentType);
        return essence.startsWith("text/")
                || essence.equals("application/x-www-form-urlencoded")
                || essence.equals("application/xml")
                || essence.endsWith("+xml");
    }

    /**
     * Decodes a header value in UTF-8 or percent-encoding.
     *
     * @throws ProblemException if it is neither
     */
    static String headerText(String name, String value) {
        var text = HeaderText.utf8(name, value);
        try {
            return text.indexOf('%') < 0 ? text : URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException _) {
            throw ProblemException.badRequest("a percent sign in the header " + name
                    + " begins a percent-encoded byte; write %25 for the sign itself, not "
                    + RequestInput.quoted(text));
        }
    }

    /**
     * Encodes text as a header value: percent-encodes the percent sign, the quotation mark and everything outside
     * visible ASCII.
     */
    static String headerValue(String text) {
        var value = new StringBuilder();
        for (byte octet : text.getBytes(StandardCharsets.UTF_8)) {
            if (octet >= FIRST_VISIBLE && octet <= LAST_VISIBLE && octet != '%' && octet != '"') {
                value.append((char) octet);
            } else {
                value.append('%').append(String.format(Locale.ROOT, "%02X", octet & 0xff));
            }
        }
        return value.toString();
    }
}
