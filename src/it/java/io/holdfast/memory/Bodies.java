package io.holdfast.memory;

import java.util.Base64;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** JSON of a given size, in the shapes that take the most memory. */
final class Bodies {

    static final int MEBIBYTE = 1 << 20;

    private Bodies() {}

    static String list(int count, IntFunction<String> element) {
        return IntStream.range(0, count).mapToObj(element).collect(Collectors.joining(",", "[", "]"));
    }

    /** An array of at most this many bytes. */
    static String array(int bytes, String element) {
        return "[" + (element + ",").repeat((bytes - 2) / (element.length() + 1) - 1) + element + "]";
    }

    /** An object of at most this many bytes, with as many members as fit. */
    static String object(int bytes, String value) {
        var text = new StringBuilder("{\"\":" + value);
        for (int member = 0; text.length() + value.length() + 10 < bytes; member++) {
            text.append(",\"")
                    .append(Integer.toString(member, 36))
                    .append("\":")
                    .append(value);
        }
        return text.append('}').toString();
    }

    /** A string of this many bytes that cannot be compressed much. */
    static String string(int bytes) {
        var random = new byte[bytes];
        new Random(bytes).nextBytes(random);
        return '"' + Base64.getEncoder().encodeToString(random).substring(0, bytes - 2) + '"';
    }

    /** A name of this length that begins with the number. */
    static String name(int number, int length) {
        return (number + "-" + "n".repeat(length)).substring(0, length);
    }
}
