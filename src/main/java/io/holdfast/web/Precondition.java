package io.holdfast.web;

import io.holdfast.core.Command;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The precondition of a write: which version the resource must have, from {@code If-Match} and {@code If-None-Match} (RFC 9110,
 * 13.1).
 */
public final class Precondition {

    public static final String WEAK = "W/";

    private static final String ANY = "*";

    private Precondition() {}

    /**
     * The version condition of a command, such as {@link Command#ANY_VERSION}.
     *
     * @throws ProblemException if the headers are malformed or their combination is not supported
     */
    public static long of(@Nullable String ifMatch, @Nullable String ifNoneMatch) {
        if (ifNoneMatch != null) {
            if (ifMatch != null || !ifNoneMatch.strip().equals(ANY)) {
                throw ProblemException.badRequest(
                        "send either If-None-Match: * to create only, or If-Match with the ETag that you read");
            }
            return Command.NO_VERSION;
        }
        if (ifMatch == null) {
            return Command.ANY_VERSION;
        }
        return ifMatch.strip().equals(ANY) ? Command.SOME_VERSION : version(ifMatch);
    }

    /**
     * A list is accepted if all its tags name the same version. Unlike in RFC 9110, 13.1.1, weak tags are accepted if
     * there is no strong one: a compressing proxy turns a strong tag into a weak one, which still identifies the
     * version. Version 0 never matches, because in commands it means that the resource must not exist.
     */
    private static long version(String ifMatch) {
        var tags = Arrays.stream(ifMatch.split(","))
                .map(String::strip)
                .filter(tag -> !tag.isEmpty())
                .toList();
        var strong = tags.stream().filter(tag -> !tag.startsWith(WEAK)).toList();
        var versions = (strong.isEmpty() ? tags : strong)
                .stream()
                        .map(tag -> tag.startsWith(WEAK) ? tag.substring(WEAK.length()) : tag)
                        .map(tag -> RequestInput.number("If-Match", tag.replace("\"", "")))
                        .distinct()
                        .toList();
        if (versions.size() > 1) {
            throw ProblemException.badRequest(
                    "If-Match names several versions, but only one is allowed; send the ETag that you read");
        }
        return versions.isEmpty() || versions.getFirst() == 0 ? Long.MAX_VALUE : versions.getFirst();
    }
}
