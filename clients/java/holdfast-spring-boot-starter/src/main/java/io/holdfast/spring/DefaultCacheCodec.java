package io.holdfast.spring;

import io.holdfast.client.Json;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;

/**
 * Encodes a value as JSON that records the type and the complete state of every object. A JSON mapper is not used because
 * it writes an object's external representation, which may omit state.
 *
 * <p>The document is {@code [types, value]}, where {@code types} lists {@link ValueType} names. A value is null, a string, a
 * boolean, an int, or an array of an index into {@code types} followed by the value's parts.
 */
final class DefaultCacheCodec implements CacheCodec {

    private static final int MAX_DEPTH = 200;
    private static final Pattern UNPAIRED_SURROGATE = Pattern.compile("\\p{Cs}");

    private final List<String> allowedPrefixes;
    private final ClassLoader classLoader;
    private final Map<String, ValueType> resolved = new ConcurrentHashMap<>();

    /** @param packages the packages, including subpackages, whose classes may be instantiated */
    DefaultCacheCodec(Collection<String> packages, ClassLoader classLoader) {
        allowedPrefixes = packages.stream().map(name -> name + ".").toList();
        this.classLoader = classLoader;
    }

    @Override
    public String format() {
        return "default";
    }

    @Override
    public byte[] encode(Object value) {
        var encoder = new Encoder();
        var tree = encoder.encode(value);
        return UNPAIRED_SURROGATE
                .matcher(Json.write(Arrays.asList(encoder.indexes.keySet(), tree)))
                .replaceAll(match -> "\\\\u" + Integer.toHexString(match.group().charAt(0)))
                .getBytes(StandardCharsets.UTF_8);
    }

    private final class Encoder {

        private final Map<String, Integer> indexes = new LinkedHashMap<>();
        private final Set<Object> path = Collections.newSetFromMap(new IdentityHashMap<>());

        /** A lower bound of the encoded size. Shared references are expanded, so a small object graph can be huge. */
        private long size;

        @Nullable
        Object encode(@Nullable Object original) {
            var value = HibernateValues.unwrap(original);
            size += value instanceof String text ? text.length() + 2 : 2;
            CacheEntryFormat.checkSize(size);
            if (value == null || value instanceof String || value instanceof Boolean || value instanceof Integer) {
                return value;
            }
            if (!path.add(value) || path.size() > MAX_DEPTH) {
                throw new IllegalArgumentException(
                        value.getClass().getName() + " is part of a reference cycle or is nested" + " more than "
                                + MAX_DEPTH + " levels deep; cache a record that holds a flat copy of the data");
            }
            var type = typeOf(value);
            var node = new ArrayList<>();
            node.add(indexes.computeIfAbsent(type.name(), name -> indexes.size()));
            for (var part : type.split().apply(value)) {
                node.add(encode(part));
            }
            path.remove(value);
            return node;
        }
    }

    private ValueType typeOf(Object value) {
        var builtIn = BuiltInValueTypes.of(value);
        if (builtIn != null) {
            return builtIn;
        }
        var type = value instanceof Enum<?> constant ? constant.getDeclaringClass() : value.getClass();
        return allowedType(type);
    }

    private ValueType allowedType(Class<?> type) {
        var name = type.getName();
        // Creating an array runs no code of its component type, and each element is checked separately.
        if (type.isArray()
                || (type.isEnum() && name.startsWith("java."))
                || allowedPrefixes.stream().anyMatch(name::startsWith)) {
            return ApplicationValueTypes.of(type);
        }
        if (Proxy.isProxyClass(type)) {
            throw new IllegalArgumentException(name + " is a proxy, such as an interface projection; cache a record");
        }
        var remedy = BuiltInValueTypes.isJdk(type) || name.startsWith("org.hibernate.")
                ? "use another type"
                : "add its package to holdfast.client.cache.packages";
        throw new IllegalArgumentException(name + " is not an allowed class; " + remedy + " or set a CacheCodec");
    }

    @Override
    public Object decode(byte[] bytes) {
        var document = (List<?>) Json.read(new String(bytes, StandardCharsets.UTF_8));
        var names = (List<?>) document.get(0);
        return decode(
                document.get(1),
                names.stream().map(name -> typeNamed((String) name)).toList());
    }

    private static Object decode(Object json, List<ValueType> types) {
        if (json == null || json instanceof String || json instanceof Boolean) {
            return json;
        }
        if (json instanceof Long number) {
            return Math.toIntExact(number);
        }
        var node = (List<?>) json;
        var parts = new ArrayList<>(node.size());
        for (var part : node.subList(1, node.size())) {
            parts.add(decode(part, types));
        }
        return types.get(Math.toIntExact((Long) node.get(0))).join().apply(parts);
    }

    private ValueType typeNamed(String name) {
        var known = resolved.getOrDefault(name, BuiltInValueTypes.named(name));
        if (known != null) {
            return known;
        }
        var className = name.split("\\(", 2)[0];
        var type = allowedType(ClassUtils.resolveClassName(className, classLoader)); // loads without initializing
        if (!type.name().equals(name)) {
            throw new IllegalArgumentException("the fields of " + className + " have changed");
        }
        resolved.put(name, type);
        return type;
    }
}
