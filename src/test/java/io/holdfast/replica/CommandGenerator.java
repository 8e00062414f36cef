package io.holdfast.replica;

import io.holdfast.cache.CacheSettings.Backing;
import io.holdfast.core.Command;
import io.holdfast.core.FeatureBound;
import io.holdfast.testing.SeededRandom;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;

/**
 * Builds valid commands of any type by reflection. Most components are copied from an earlier command or its result, so
 * that a command refers to a session, token or message that exists. Records are matched by type, and numbers and
 * strings by the component's name.
 */
final class CommandGenerator {

    private static final int ATTEMPTS_MAX = 10_000;

    private static final List<String> TEXTS = List.of("a", "a", "a", "b", "b", "c", "", "#", "é😀", "x".repeat(128));
    private static final List<String> CONTENTS = List.of("", "12", "9223372036854775806", "x".repeat(600));
    private static final List<Long> COUNTS = List.of(0L, 0L, 1L, 1L, 1L, 2L, 3L, 10L, 100L);
    private static final List<Long> DURATIONS = List.of(0L, 0L, 0L, 1L, 500L, 1_000L, 2_000L, 10_000L, 60_000L);
    private static final List<Long> CAPACITIES = List.of(1L, 5L, 1_000L, 1_000L, 10_000L, 1_000_000L);
    private static final List<Long> EXTREMES =
            List.of(-1L, -2L, 86_400_000L, (long) Integer.MAX_VALUE, Long.MAX_VALUE, Long.MIN_VALUE);

    private static final Map<Class<?>, List<Component>> COMPONENTS = new ConcurrentHashMap<>();
    private static final Map<Class<?>, Constructor<?>> CONSTRUCTORS = new ConcurrentHashMap<>();

    private record Component(String name, Type type, boolean isNullable, Method accessor) {

        static Component of(RecordComponent source) {
            ReflectionUtils.makeAccessible(source.getAccessor());
            boolean isNullable = source.getAnnotatedType().isAnnotationPresent(Nullable.class);
            return new Component(source.getName(), source.getGenericType(), isNullable, source.getAccessor());
        }

        @Nullable
        Object read(Object instance) {
            return ReflectionUtils.invokeMethod(accessor, instance);
        }
    }

    /** The values of a command and its consequences, by type or name, and the keys that occur in the consequences. */
    private record Step(Map<Object, List<Object>> values, Set<Object> issued) {}

    private final SeededRandom random;
    private final int nullPercent;
    private final int extremePercent;

    private final Backing backing;
    private final List<Step> history = new ArrayList<>();

    /** A valid instance of each type that has been built. */
    private final Map<Class<?>, Object> examples = new HashMap<>();

    /** The step from which the current command copies: of a few recent ones, that which issued most of what it needs. */
    private int origin;

    private int copyPercent;

    CommandGenerator(SeededRandom random) {
        this.random = random;
        nullPercent = random.pick(List.of(30, 60, 90));
        extremePercent = random.pick(List.of(0, 2, 10));
        backing = random.pick(List.of(Backing.values()));
    }

    <T> T next(Class<T> type) {
        var wanted = valuesOf(examples.get(type)).keySet();
        origin = IntStream.generate(() -> history.size() - 1 - random.below(random.pick(List.of(2, 8, 24))))
                .limit(4)
                .filter(position -> position >= 0)
                .boxed()
                .max(Comparator.comparingLong(position -> history.get(position).issued().stream()
                        .filter(wanted::contains)
                        .count()))
                .orElse(-1);
        copyPercent = random.pick(List.of(100, 100, 95, 85, 50));
        return type.cast(build(type));
    }

    /** Builds a record that copies nothing from earlier commands. */
    <T> T unrelated(Class<T> type) {
        copyPercent = 0;
        return type.cast(build(type));
    }

    /** Offers the components of a command and of its consequences to later commands. */
    void remember(Command command, List<?> consequences) {
        var values = valuesOf(command);
        var issued = valuesOf(consequences);
        values.putAll(issued);
        history.add(new Step(values, issued.keySet()));
    }

    private static Map<Object, List<Object>> valuesOf(@Nullable Object root) {
        var values = new HashMap<Object, List<Object>>();
        collect("", root, values);
        return values;
    }

    private static void collect(String name, @Nullable Object value, Map<Object, List<Object>> values) {
        if (value instanceof List<?> list) {
            list.forEach(element -> collect(name, element, values));
        } else if (value instanceof Record) {
            values.computeIfAbsent(value.getClass(), _ -> new ArrayList<>()).add(value);
            components(value.getClass()).forEach(part -> collect(part.name(), part.read(value), values));
        } else if (value instanceof Number || value instanceof String) {
            values.computeIfAbsent(name, _ -> new ArrayList<>()).add(value);
        }
    }

    /** Returns a value from the origin, or from one of the steps before it; null if a new value is to be drawn. */
    private @Nullable Object recall(Object key, int steps) {
        for (int i = random.percent(copyPercent) ? origin : -1; i >= 0 && i > origin - steps; i--) {
            var values = history.get(i).values().get(key);
            if (values != null) {
                return random.pick(values);
            }
        }
        return null;
    }

    private Object build(Class<?> type) {
        for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
            var drawn = components(type).stream().map(this::draw).toArray();
            var built = construct(type, drawn);
            var example = examples.computeIfAbsent(type, CommandGenerator::constantOf);
            if (built == null && example != null) {
                built = vary(example, drawn);
            }
            if (built != null) {
                examples.put(type, built);
                return built;
            }
        }
        throw new IllegalStateException("no valid " + type + " was drawn: add suitable values to CommandGenerator");
    }

    /** Replaces each of the example's components with the drawn one, unless the constructor rejects that. */
    private static Object vary(Object example, Object[] drawn) {
        var type = example.getClass();
        var varied = example;
        for (int i = 0; i < drawn.length; i++) {
            var current = varied;
            var values =
                    components(type).stream().map(part -> part.read(current)).toArray();
            values[i] = drawn[i];
            var changed = construct(type, values);
            varied = changed == null ? current : changed;
        }
        return varied;
    }

    private @Nullable Object draw(Component component) {
        return component.isNullable() && random.percent(nullPercent) ? null : draw(component.name(), component.type());
    }

    private Object draw(String name, Type generic) {
        if (generic instanceof ParameterizedType container) {
            int size = random.pick(List.of(0, 1, 1, 1, 2, 3, 8));
            return container.getRawType() == Map.class
                    ? Map.of(random.pick(TEXTS), random.pick(TEXTS))
                    : Stream.generate(() -> draw(name, container.getActualTypeArguments()[0]))
                            .limit(size)
                            .toList();
        }
        var type = (Class<?>) generic;
        if (type.isRecord()) {
            // An identifier may come from any step, but parts that belong together must come from the same.
            var parts = components(type);
            boolean isIdentifier = parts.size() <= 2
                    && parts.stream()
                            .noneMatch(part -> part.accessor().getReturnType().isRecord());
            var known = parts.size() > 3 ? null : recall(type, isIdentifier ? history.size() : 1);
            return known == null ? build(type) : known;
        }
        if (type.isEnum()) {
            // The catalog never changes the backing of a cache, and its partitions rely on that.
            return type == Backing.class ? backing : random.pick(List.of(type.getEnumConstants()));
        }
        return switch (type.getSimpleName()) {
            case "boolean" -> random.percent(50);
            case "byte[]" -> random.pick(CONTENTS).getBytes(StandardCharsets.UTF_8);
            case "String" -> recall(name, 1) instanceof String known ? known : random.pick(TEXTS);
            case "int" -> Math.clamp(number(name), Integer.MIN_VALUE, Integer.MAX_VALUE);
            case "long" -> number(name);
            default -> throw new IllegalStateException("CommandGenerator cannot draw a " + type);
        };
    }

    private long number(String name) {
        if (name.equals("storedLevel")) {
            return FeatureBound.CURRENT;
        }
        if (name.equals("sequenceMin")) {
            // Only a node sets this, to a sequence that a group has reached.
            return random.pick(COUNTS);
        }
        if (random.percent(extremePercent)) {
            return random.pick(EXTREMES);
        }
        if (name.equals("ifVersion")) {
            return random.percent(70) ? Command.ANY_VERSION : number("version");
        }
        if (name.contains("illis")) {
            return random.pick(DURATIONS);
        }
        if (name.endsWith("Max")) {
            return random.pick(CAPACITIES);
        }
        return recall(name, 3) instanceof Number known ? known.longValue() : random.pick(COUNTS);
    }

    /** Returns null if the constructor rejects the values. */
    private static @Nullable Object construct(Class<?> type, Object[] values) {
        try {
            return CONSTRUCTORS
                    .computeIfAbsent(type, CommandGenerator::canonicalConstructor)
                    .newInstance(values);
        } catch (ReflectiveOperationException e) {
            if (e.getCause() instanceof IllegalArgumentException) {
                return null;
            }
            throw new IllegalStateException(e);
        }
    }

    private static Constructor<?> canonicalConstructor(Class<?> type) {
        try {
            var types = Arrays.stream(type.getRecordComponents()).map(RecordComponent::getType);
            return ReflectionUtils.accessibleConstructor(type, types.toArray(Class<?>[]::new));
        } catch (NoSuchMethodException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns a public constant of a class that is an instance of it, such as default settings; null if there is none. */
    static @Nullable Object constantOf(Class<?> type) {
        return Arrays.stream(type.getFields())
                .filter(field -> Modifier.isStatic(field.getModifiers()) && field.getType() == type)
                .findFirst()
                .map(field -> ReflectionUtils.getField(field, null))
                .orElse(null);
    }

    private static List<Component> components(Class<?> type) {
        return COMPONENTS.computeIfAbsent(
                type,
                _ -> Arrays.stream(type.getRecordComponents())
                        .map(Component::of)
                        .toList());
    }
}
