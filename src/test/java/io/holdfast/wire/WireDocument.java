package io.holdfast.wire;

import io.holdfast.core.Command;
import io.holdfast.core.Primitive;
import io.holdfast.core.Request;
import io.holdfast.core.Result;
import io.holdfast.core.Since;
import io.holdfast.replica.Replica;
import io.holdfast.session.IdempotencyTable;
import io.holdfast.wire.WireTypes.Frozen;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Generates the description of the wire format from the type tags and the records. */
final class WireDocument {

    private static final String HEAD = """
            # Wire format

            The encoding of log entries and snapshots, generated from the records by
            `./mvnw test -Dtest=WireDocumentTest -Dholdfast.update=true`.

            All data is CBOR (RFC 8949) without tags, floats, maps or indefinite-length arrays. A record is an array of its
            components; a record with one component is that component alone. An enum constant is its ordinal. Text longer than
            about 4,000 characters is written in chunks.

            Below, `int` has 32 bits and `long` 64, `T?` is nullable, and `T[]` is a list. A `map` is an array of alternating text
            keys and values, sorted by key. Commands and results are listed as `TAG/VERSION`, and encoded as an array of primitive
            number, tag, version and components. Each snapshot row has a four-byte length prefix.

            A released tag and version never changes its shape or meaning. Constants and components may only be appended.
            A component marked `@N` is omitted if it and all later ones are zero, false, null, empty or the first constant.
            A record that includes it is written only when all nodes support feature level N.

            ## Log entry

            Format %d is a sequence without an enclosing array: `format:int`, `millis:long`, the number of requests, and each
            `%s`.
            Format %d, from feature level 11, has `wallMillis:long` after `millis`.
            An entry has at most %,d bytes. Unknown, missing or trailing data stops the node.
            """;

    private static final String ROWS = "Snapshot section %d, version %d:";

    private final Map<String, Class<?>> named = new TreeMap<>();

    static String text() {
        return new WireDocument().write();
    }

    private String write() {
        var text = new StringBuilder(
                HEAD.formatted(Codec.FORMAT, signature(Request.class), Codec.DATED_FORMAT, Codec.ENTRY_BYTES_MAX));
        for (var primitive : WireTypes.ALL) {
            text.append("\n## Primitive %d: %s\n".formatted(primitive.number(), primitive.name()))
                    .append(block("Commands:", lines(primitive, "command")))
                    .append(block("Results:", lines(primitive, "result")));
            var section = ROWS.formatted(primitive.number(), primitive.snapshotVersion());
            text.append(block(section, lines(primitive, "row")));
        }
        var rows = List.of(signature(IdempotencyTable.Answered.class));
        text.append("\n## Idempotency table\n").append(block(ROWS.formatted(Replica.IDEMPOTENCY_SECTION, 1), rows));
        var done = new TreeMap<String, String>();
        while (!done.keySet().containsAll(named.keySet())) {
            List.copyOf(named.entrySet())
                    .forEach(each -> done.computeIfAbsent(each.getKey(), _ -> signature(each.getValue())));
        }
        return text + block("## Nested types", List.copyOf(done.values()));
    }

    private static String block(String title, List<String> lines) {
        return lines.isEmpty() ? "" : "\n%s\n\n```text\n%s\n```\n".formatted(title, String.join("\n", lines));
    }

    private List<String> lines(Primitive<?, ?> primitive, String kind) {
        return WireTypes.frozen().stream()
                .filter(each -> each.folder().equals(primitive.name()))
                .filter(each -> each.kind().equals(kind))
                .map(this::line)
                .toList();
    }

    private String line(Frozen frozen) {
        var tag = frozen.kind().equals("row") ? "" : frozen.number() + "/" + frozen.version() + " ";
        return tag + signature(frozen.type());
    }

    private String signature(Class<?> type) {
        if (type.isEnum()) {
            return Arrays.stream(type.getEnumConstants())
                    .map(Object::toString)
                    .collect(Collectors.joining(", ", type.getSimpleName() + " {", "}"));
        }
        return Arrays.stream(type.getRecordComponents())
                .map(this::component)
                .collect(Collectors.joining(", ", type.getSimpleName() + "(", ")"));
    }

    private String component(RecordComponent component) {
        boolean nullable = component.getAnnotatedType().isAnnotationPresent(Nullable.class);
        var since = component.getAnnotation(Since.class);
        return component.getName() + ":" + name(component.getGenericType()) + (nullable ? "?" : "")
                + (since == null ? "" : "@" + since.value());
    }

    private String name(Type type) {
        if (type instanceof ParameterizedType generic) {
            return generic.getRawType() == List.class ? name(generic.getActualTypeArguments()[0]) + "[]" : "map";
        }
        var plain = (Class<?>) type;
        if (plain == String.class) {
            return "text";
        }
        if (plain == byte[].class) {
            return "bytes";
        }
        if (!plain.isPrimitive() && plain != Command.class && plain != Result.class) {
            named.put(plain.getSimpleName(), plain);
        }
        return plain.getSimpleName();
    }
}
