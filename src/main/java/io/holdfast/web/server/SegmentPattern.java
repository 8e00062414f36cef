package io.holdfast.web.server;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.web.servlet.mvc.method.RequestMappingInfo;

/**
 * A path pattern whose segments are literals or whole variables, such as {@code /locks/{name}/acquire}, for an
 * operation selected only by method, path and {@code Accept}. Matches in one pass; Spring parses a path twice.
 */
final class SegmentPattern {

    private final String pattern;
    private final List<Segment> segments;

    /** @param text the literal, or the name of the variable */
    private record Segment(String text, boolean isVariable) {

        private boolean isAt(String path, int from, int length) {
            return length == text.length() && path.startsWith(text, from);
        }
    }

    private SegmentPattern(String pattern) {
        this.pattern = pattern;
        this.segments = Arrays.stream(pattern.substring(1).split("/", -1))
                .map(part -> part.startsWith("{")
                        ? new Segment(part.substring(1, part.length() - 1), true)
                        : new Segment(part, false))
                .toList();
    }

    /** Null if headers, parameters or the type of the body also select the operation, or if the pattern has other elements. */
    static @Nullable SegmentPattern of(RequestMappingInfo mapping, String pattern) {
        boolean isPlain = mapping.getParamsCondition().isEmpty()
                && mapping.getHeadersCondition().isEmpty()
                && mapping.getConsumesCondition().isEmpty()
                && mapping.getVersionCondition().isEmpty()
                && mapping.getCustomCondition() == null;
        return isPlain && pattern.matches("(/([\\w.-]*|\\{\\w+}))+") ? new SegmentPattern(pattern) : null;
    }

    /**
     * The variables in the path, by name.
     *
     * @param path without percent-encoded characters
     * @return null if the path does not match
     */
    @Nullable
    Map<String, String> match(String path) {
        var variables = new LinkedHashMap<String, String>();
        int at = 0;
        for (var segment : segments) {
            if (at >= path.length() || path.charAt(at) != '/') {
                return null;
            }
            int end = path.indexOf('/', at + 1);
            int to = end < 0 ? path.length() : end;
            int length = to - at - 1;
            if (segment.isVariable() ? length == 0 : !segment.isAt(path, at + 1, length)) {
                return null;
            }
            if (segment.isVariable()) {
                variables.put(segment.text(), path.substring(at + 1, to));
            }
            at = to;
        }
        return at == path.length() ? variables : null;
    }

    @Override
    public String toString() {
        return pattern;
    }
}
