package io.holdfast.web;

import io.holdfast.core.FencingToken;
import io.holdfast.core.NameSyntax;
import io.holdfast.core.SessionId;
import io.holdfast.core.TicketId;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Parses and validates fields of requests. Invalid input is answered with 400 and the name of the field. */
public final class RequestInput {

    private static final int SHOWN_MAX = 40;
    private static final int OWNERS_MAX = 10_000;

    private RequestInput() {}

    /**
     * Constructs an object that validates itself, and turns an IllegalArgumentException into a 400. Thrown elsewhere, that
     * exception is a defect, and a 500.
     */
    public static <T> T valid(Supplier<T> made) {
        try {
            return made.get();
        } catch (IllegalArgumentException e) {
            throw ProblemException.badRequest(String.valueOf(e.getMessage()));
        }
    }

    public static <T> T required(String field, @Nullable T value) {
        if (value == null) {
            throw ProblemException.badRequest("\"" + field + "\" is missing");
        }
        return value;
    }

    /** Requires a list and all its elements to be present. */
    public static <T> List<T> elements(String field, @Nullable List<? extends @Nullable T> list) {
        var elements = required(field, list);
        return elements.stream()
                .map(element -> RequestInput.<T>required(field + "[]", element))
                .toList();
    }

    /** Parses a required session id. */
    public static SessionId session(@Nullable String text) {
        var given = required("session", text);
        var session = SessionId.parse(given);
        if (session == null) {
            throw ProblemException.badRequest(
                    "a session id must be the 32 hexadecimal digits returned when it was opened, not " + quoted(given));
        }
        return session;
    }

    /** Parses a required fencing token. */
    public static FencingToken token(@Nullable String text) {
        return new FencingToken(number("token", required("token", text)));
    }

    public static TicketId ticket(String text) {
        return new TicketId(number("ticket", text));
    }

    /** Validates a name prefix; an absent prefix matches all names. */
    public static String prefix(@Nullable String text) {
        if (text == null || text.isEmpty()) {
            return "";
        }
        var prefix = normal(text);
        var flaw = NameText.prefixFlaw(valid(() -> {
            NameSyntax.check("\"prefix\"", prefix);
            return prefix;
        }));
        if (flaw != null) {
            throw ProblemException.badRequest("\"prefix\" " + flaw);
        }
        return prefix;
    }

    /**
     * Parses the name of a resource, in Unicode's normal form C.
     *
     * @param type the constructor of the name, such as {@code LockName::new}
     */
    public static <T> T name(Function<String, T> type, String text) {
        var normalized = normal(text);
        var name = valid(() -> type.apply(normalized));
        var flaw = NameText.flaw(normalized);
        if (flaw != null) {
            throw ProblemException.badRequest("the name " + quoted(text) + ' ' + flaw);
        }
        return name;
    }

    /** Normalizes the text to NFC, the form in which all names are stored. */
    public static String normal(String text) {
        return NameText.normal(text);
    }

    /** Parses a token, a ticket or a version: a 64-bit number from an earlier response, a string in JSON. */
    public static long number(String field, String text) {
        try {
            long number = Long.parseLong(text);
            if (number >= 0) {
                return number;
            }
        } catch (NumberFormatException _) {
            // rejected below
        }
        throw ProblemException.badRequest(
                "\"" + field + "\" must be a number from an earlier response, such as 17, not " + quoted(text));
    }

    /** Parses a 32-bit integer, in any notation such as 10, 10.0 or 1e1. */
    public static int integer(String field, String text) {
        var number = WholeNumber.of(text.strip());
        if (number == null || number.intValue() != number) {
            throw ProblemException.badRequest(
                    "\"" + field + "\" must be a whole number such as 10, not " + quoted(text));
        }
        return number.intValue();
    }

    /** Parses a boolean query parameter; its name without a value means true. */
    public static boolean flag(String field, @Nullable String text) {
        if (text == null) {
            return false;
        }
        return switch (text.strip().toLowerCase(Locale.ROOT)) {
            case "true", "", "yes", "on", "1" -> true;
            case "false", "no", "off", "0" -> false;
            default ->
                throw ProblemException.badRequest("\"" + field + "\" must be true or false, not " + quoted(text));
        };
    }

    /**
     * Parses an enum constant, written in lower case with hyphens; other cases and underscores are accepted too. Returns the
     * default if there is none.
     */
    public static <E extends Enum<E>> E choice(String field, @Nullable String text, E otherwise) {
        if (text == null) {
            return otherwise;
        }
        var asked = text.strip().toLowerCase(Locale.ROOT).replace('_', '-');
        var words = new ArrayList<String>();
        for (var choice : otherwise.getDeclaringClass().getEnumConstants()) {
            var word = word(choice);
            if (word.equals(asked)) {
                return choice;
            }
            words.add(word);
        }
        throw ProblemException.badRequest(
                "\"" + field + "\" must be one of " + String.join(", ", words) + ", not " + quoted(text));
    }

    /** An enum constant as written in requests and responses. */
    public static String word(Enum<?> choice) {
        return choice.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Validates the number of rows of a page; null means the default. */
    public static int limit(@Nullable Integer limit) {
        return limit(limit, Page.LIMIT_MAX);
    }

    /** How many holders and waiters of one resource to list. They have no pages, because a queue's order changes. */
    public static int ownerLimit(@Nullable Integer limit) {
        return limit(limit, OWNERS_MAX);
    }

    private static int limit(@Nullable Integer limit, int max) {
        if (limit == null) {
            return Page.LIMIT_DEFAULT;
        }
        if (limit < 1 || limit > max) {
            throw ProblemException.badRequest("\"limit\" must be between 1 and " + max + ", not " + limit);
        }
        return limit;
    }

    /** The text in quotation marks, shortened for error messages. */
    public static String quoted(String text) {
        return '"' + shortened(text) + '"';
    }

    public static String shortened(String text) {
        return text.length() <= SHOWN_MAX ? text : text.substring(0, SHOWN_MAX) + "...";
    }
}
