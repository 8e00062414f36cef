package io.holdfast.spring;

import io.holdfast.client.Json;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.sql.Timestamp;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.Date;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.springframework.beans.BeanUtils;
import org.springframework.cache.interceptor.SimpleKey;
import org.springframework.util.ObjectUtils;
import org.springframework.util.ReflectionUtils;

/**
 * The key of a cached method call in its two text forms.
 *
 * @param slot the key of the entry in the cluster. It omits types, so distinct keys may share a slot. Its format must never
 *     change, because all versions of the starter must evict each other's entries
 * @param identity a text that differs for distinct keys. An entry is a hit only for the identity it was written with
 */
record CacheKey(String slot, String identity) {

    private static final int MAX_SLOT_BYTES = 512;
    private static final Field ARGUMENTS = ReflectionUtils.findField(SimpleKey.class, "params", Object[].class);

    static {
        ReflectionUtils.makeAccessible(ARGUMENTS);
    }

    /** @throws IllegalArgumentException if the key contains an object of an unsupported type */
    static CacheKey of(Object key) {
        var part = part(key);
        var text = part.slot() instanceof String single ? single : Json.write(part.slot());
        var bytes = text.getBytes(StandardCharsets.UTF_8);
        boolean isValid = bytes.length > 0
                && bytes.length <= MAX_SLOT_BYTES
                && text.indexOf('\0') < 0
                && !text.equals(".")
                && !text.equals("..");
        var slot = isValid ? new String(bytes, StandardCharsets.UTF_8) : "sha256:" + sha256(bytes);
        return new CacheKey(slot, Json.write(part.identity()));
    }

    /** Returns a hash of the identity and the given qualifier. */
    String fingerprint(String qualifier) {
        var text = identity + '\n' + qualifier;
        var bytes = ByteBuffer.allocate(text.length() * Character.BYTES);
        bytes.asCharBuffer().put(text); // a charset would replace unpaired surrogates
        return sha256(bytes.array());
    }

    /** Both forms of a part of a key, as JSON values. */
    private record Part(Object slot, Object identity) {}

    private static Part part(Object value) {
        return switch (value) {
            case null -> new Part(null, null);
            case SimpleKey arguments -> sequence("arguments", elements(ReflectionUtils.getField(ARGUMENTS, arguments)));
            case List<?> list -> sequence("List", parts(list));
            case Object array when array.getClass().isArray() -> sequence("array", elements(array));
            case Object simple when BeanUtils.isSimpleValueType(simple.getClass()) -> scalar(simple);
            case Set<?> set -> unordered("Set", set);
            case Map<?, ?> map -> unordered("Map", map.entrySet());
            case Map.Entry<?, ?> entry -> sequence("Entry", parts(Arrays.asList(entry.getKey(), entry.getValue())));
            default -> composite(value);
        };
    }

    private static Part composite(Object value) {
        var type = value.getClass();
        var composite = type.isRecord() ? ApplicationValueTypes.of(type) : BuiltInValueTypes.of(value);
        if (composite == null) {
            throw new IllegalArgumentException(
                    type.getName() + " is not supported in a cache key; use a record, or select"
                            + " a property, as in key = \"#order.id\"");
        }
        var label = type.isRecord() ? type.getSimpleName() : composite.name();
        return labeled(label, sequence(composite.name(), parts(composite.split().apply(value))));
    }

    private static Part scalar(Object value) {
        var type = value.getClass().getName();
        var text = value.toString();
        return switch (value) {
            case Enum<?> constant ->
                new Part(constant.name(), List.of(constant.getDeclaringClass().getName(), constant.name()));
            case Timestamp time -> new Part(text, List.of(type, time.toInstant().toString()));
            case Date date -> new Part(Long.toString(date.getTime()), List.of(type, date.getTime()));
            case Pattern pattern -> new Part(text, List.of(type, text, pattern.flags()));
            case Long _, Integer _, Short _, Byte _ -> new Part(text, value);
            default -> new Part(text, List.of(type, text));
        };
    }

    private static List<Part> elements(Object array) {
        return parts(Arrays.asList(ObjectUtils.toObjectArray(array)));
    }

    private static List<Part> parts(Collection<?> values) {
        return values.stream().map(CacheKey::part).toList();
    }

    private static Part unordered(String kind, Collection<?> values) {
        var sorted = new ArrayList<>(parts(values));
        sorted.sort(Comparator.comparing(part -> Json.write(Arrays.asList(part.slot(), part.identity()))));
        return labeled(kind, sequence(kind, sorted));
    }

    private static Part sequence(String kind, List<Part> parts) {
        return new Part(
                parts.stream().map(Part::slot).toList(),
                Map.of(kind, parts.stream().map(Part::identity).toList()));
    }

    private static Part labeled(String label, Part part) {
        return new Part(Map.of(label, part.slot()), part.identity());
    }

    static String sha256(byte[] bytes) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-256 is not available", e);
        }
    }
}
