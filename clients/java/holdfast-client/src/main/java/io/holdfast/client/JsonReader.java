package io.holdfast.client;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Parses one JSON text. */
final class JsonReader {

    /** Deeper nesting would overflow the stack. */
    private static final int DEPTH_MAX = 500;

    private static final int LONG_DIGITS = 18;

    private final String text;
    private int at;
    private int depth;

    JsonReader(String text) {
        this.text = text;
    }

    Object document() {
        var value = value();
        skipSpace();
        if (at < text.length()) {
            throw error("unexpected text after the value");
        }
        return value;
    }

    private Object value() {
        skipSpace();
        char first = peek();
        return switch (first) {
            case '{' -> object();
            case '[' -> array();
            case '"' -> string();
            case 't' -> word("true", true);
            case 'f' -> word("false", false);
            case 'n' -> word("null", null);
            default -> {
                if (first == '-' || isDigit(first)) {
                    yield number();
                }
                throw error("unexpected character '" + first + "'");
            }
        };
    }

    private Map<String, Object> object() {
        enter();
        var members = new LinkedHashMap<String, Object>();
        if (nextIs('}')) {
            depth--;
            return members;
        }
        do {
            skipSpace();
            if (peek() != '"') {
                throw error("the name of a member is missing");
            }
            var name = string();
            if (!nextIs(':')) {
                throw error("a colon is missing after \"" + name + "\"");
            }
            if (members.containsKey(name)) {
                throw error("the member \"" + name + "\" occurs twice");
            }
            members.put(name, value());
        } while (nextIs(','));
        leave('}');
        return members;
    }

    private List<Object> array() {
        enter();
        var items = new ArrayList<>();
        if (nextIs(']')) {
            depth--;
            return items;
        }
        do {
            items.add(value());
        } while (nextIs(','));
        leave(']');
        return items;
    }

    private void enter() {
        at++;
        depth++;
        if (depth > DEPTH_MAX) {
            throw error("the value is nested more than " + DEPTH_MAX + " levels deep");
        }
    }

    private void leave(char end) {
        if (!nextIs(end)) {
            throw error("a comma or " + end + " is missing");
        }
        depth--;
    }

    private String string() {
        int begin = ++at;
        if (skipPlain() == '"') {
            return text.substring(begin, at++);
        }
        var result = new StringBuilder().append(text, begin, at);
        while (text.charAt(at) == '\\') {
            result.append(escaped());
            begin = at;
            skipPlain();
            result.append(text, begin, at);
        }
        at++;
        return result.toString();
    }

    /** Advances to the next quote or backslash of a string, and returns it. */
    private char skipPlain() {
        int end = at;
        while (end < text.length() && isPlain(text.charAt(end))) {
            end++;
        }
        at = end;
        char next = peek();
        if (next < ' ') {
            throw error("a control character in a string must be escaped");
        }
        return next;
    }

    private static boolean isPlain(char character) {
        return character >= ' ' && character != '"' && character != '\\';
    }

    private char escaped() {
        at++;
        char kind = peek();
        at++;
        return switch (kind) {
            case '"', '\\', '/' -> kind;
            case 'b' -> '\b';
            case 'f' -> '\f';
            case 'n' -> '\n';
            case 'r' -> '\r';
            case 't' -> '\t';
            case 'u' -> hexadecimal();
            default -> throw error("invalid escape \\" + kind);
        };
    }

    private char hexadecimal() {
        int code = 0;
        for (int digit = 0; digit < 4; digit++) {
            char next = peek();
            int value = next < 128 ? Character.digit(next, 16) : -1;
            if (value < 0) {
                throw error("\\u needs four hexadecimal digits");
            }
            code = code * 16 + value;
            at++;
        }
        return (char) code;
    }

    private Number number() {
        int begin = at;
        if (peek() == '-') {
            at++;
        }
        int first = at;
        digits();
        if (text.charAt(first) == '0' && at > first + 1) {
            throw error("leading zeros are not allowed");
        }
        int whole = at;
        if (at < text.length() && text.charAt(at) == '.') {
            at++;
            digits();
        }
        if (at < text.length() && (text.charAt(at) == 'e' || text.charAt(at) == 'E')) {
            at++;
            if (peek() == '+' || peek() == '-') {
                at++;
            }
            digits();
        }
        if (at == whole && whole - first <= LONG_DIGITS) {
            return Long.parseLong(text, begin, at, 10);
        }
        var number = text.substring(begin, at);
        if (at > whole) {
            try {
                return new BigDecimal(number);
            } catch (ArithmeticException | NumberFormatException e) {
                throw new IllegalArgumentException("invalid JSON: the exponent of " + number + " is too large", e);
            }
        }
        var large = new BigInteger(number);
        return large.bitLength() < Long.SIZE ? (Number) large.longValue() : large;
    }

    private void digits() {
        int begin = at;
        while (at < text.length() && isDigit(text.charAt(at))) {
            at++;
        }
        if (at == begin) {
            throw error("a digit is missing");
        }
    }

    private static boolean isDigit(char character) {
        return character >= '0' && character <= '9';
    }

    private Object word(String word, Object value) {
        if (!text.startsWith(word, at)) {
            throw error("invalid literal; did you mean " + word + "?");
        }
        at += word.length();
        return value;
    }

    private boolean nextIs(char wanted) {
        skipSpace();
        if (at < text.length() && text.charAt(at) == wanted) {
            at++;
            return true;
        }
        return false;
    }

    private void skipSpace() {
        while (at < text.length() && isSpace(text.charAt(at))) {
            at++;
        }
    }

    private static boolean isSpace(char character) {
        return character == ' ' || character == '\t' || character == '\r' || character == '\n';
    }

    private char peek() {
        if (at >= text.length()) {
            throw error("unexpected end of input");
        }
        return text.charAt(at);
    }

    private IllegalArgumentException error(String why) {
        return new IllegalArgumentException("invalid JSON at character " + (at + 1) + ": " + why);
    }
}
