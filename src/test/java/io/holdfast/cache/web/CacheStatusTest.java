package io.holdfast.cache.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cache.Freshness;
import io.holdfast.cache.access.ReadResult;
import java.io.Reader;
import java.io.StringReader;
import java.lang.reflect.Field;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.tomcat.util.http.parser.StructuredField;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Parses {@code Cache-Status} as a structured field (RFC 9211), with Tomcat's parser. */
class CacheStatusTest {

    /** A cache in the list: its name and its parameters. */
    private record Member(String name, Map<String, Object> parameters) {}

    @ParameterizedTest
    @ValueSource(strings = {"n1", "2f0c1d", "42", "7-a", "holdfast-0"})
    void headerIsParsableForAnyNodeName(String node) throws ReflectiveOperationException {
        assertThat(status(node, headers -> headers.entry(readResult(ReadResult.Source.HOME, 59_000))))
                .isEqualTo(new Member(node, Map.of("hit", true, "ttl", 59L, "detail", "home")));
        assertThat(status(node, headers -> headers.entry(readResult(ReadResult.Source.LOCAL, -10_000))))
                .isEqualTo(new Member(node, Map.of("hit", true, "ttl", -10L, "detail", "stale")));
        assertThat(status(
                        node,
                        headers -> headers.entry(readResult(ReadResult.Source.SUSPECT, ReadResult.NEVER_EXPIRES))))
                .isEqualTo(new Member(node, Map.of("hit", true, "detail", "suspect")));
        assertThat(status(node, headers -> headers.miss(""))).isEqualTo(new Member(node, Map.of("fwd", "miss")));
        assertThat(status(node, headers -> headers.miss("fill-lease")))
                .isEqualTo(new Member(node, Map.of("fwd", "miss", "detail", "fill-lease")));
    }

    private interface Answer {
        void write(EntryHeaders headers);
    }

    private static Member status(String node, Answer answer) throws ReflectiveOperationException {
        var written = new TreeMap<String, String>();
        answer.write(new EntryHeaders(EntryHeaders.cacheName(node), written::put));
        return parsed(written.get(EntryHeaders.CACHE_STATUS));
    }

    private static ReadResult readResult(ReadResult.Source source, long remainingMillis) {
        return new ReadResult(
                ReadResult.State.PRESENT,
                7,
                null,
                Freshness.NEVER_EXPIRES,
                List.of(),
                1_000,
                remainingMillis,
                false,
                7,
                source,
                'S');
    }

    private static Member parsed(String header) throws ReflectiveOperationException {
        var parse = StructuredField.class.getDeclaredMethod("parseSfList", Reader.class);
        parse.setAccessible(true);
        var members = (List<?>) field(parse.invoke(null, new StringReader(header)), "listMembers");
        assertThat(members).hasSize(1);
        var parameters = new LinkedHashMap<String, Object>();
        if (field(members.getFirst(), "parameters") instanceof Map<?, ?> all) {
            for (var one : all.entrySet()) {
                parameters.put(one.getKey().toString(), field(one.getValue(), "value"));
            }
        }
        assertThat(field(members.getFirst(), "value"))
                .as("a name is a string or a token")
                .isInstanceOf(String.class);
        return new Member(field(members.getFirst(), "value").toString(), parameters);
    }

    private static Object field(Object of, String name) throws ReflectiveOperationException {
        for (Class<?> type = of.getClass(); type != null; type = type.getSuperclass()) {
            for (Field field : type.getDeclaredFields()) {
                if (field.getName().equals(name)) {
                    field.setAccessible(true);
                    return field.get(of);
                }
            }
        }
        throw new NoSuchFieldException(name);
    }
}
