package io.holdfast.spring;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonIgnoreType;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.Assert;
import org.springframework.util.ObjectUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.StringUtils;

/**
 * The fields of a class that Java's serialization or Jackson would not write, because they may hold secrets. An object
 * is cached only while they are empty. Omitting their contents instead would make a hit differ from the result.
 */
record WithheldFields(List<Field> fields, Map<Field, List<String>> nested) {

    private static final String REMEDY =
            " is transient or hidden from JSON, so its contents must not be stored; use a record without it";

    /** Collects those fields, and the names that {@code @JsonIgnoreProperties} hides in the values of other fields. */
    static WithheldFields among(Class<?> type, List<Field> fields) {
        var nested = new HashMap<Field, List<String>>();
        for (var field : fields) {
            var names = members(type, field)
                    .flatMap(member -> ignoredNames(member).stream())
                    .toList();
            if (!names.isEmpty()) {
                nested.put(field, names);
            }
        }
        return new WithheldFields(
                fields.stream().filter(field -> isWithheld(type, field)).toList(), nested);
    }

    private static boolean isWithheld(Class<?> type, Field field) {
        return Modifier.isTransient(field.getModifiers())
                || ignoredNames(type).contains(field.getName())
                || AnnotatedElementUtils.hasAnnotation(field.getType(), JsonIgnoreType.class)
                || members(type, field).anyMatch(WithheldFields::isIgnored);
    }

    private static Stream<AnnotatedElement> members(Class<?> type, Field field) {
        var name = StringUtils.capitalize(field.getName());
        return Stream.<AnnotatedElement>of(
                        field,
                        ReflectionUtils.findMethod(type, field.getName()),
                        ReflectionUtils.findMethod(type, "get" + name),
                        ReflectionUtils.findMethod(type, "is" + name),
                        ReflectionUtils.findMethod(type, "set" + name, field.getType()))
                .filter(Objects::nonNull);
    }

    private static List<String> ignoredNames(AnnotatedElement element) {
        var properties = AnnotatedElementUtils.findMergedAnnotation(element, JsonIgnoreProperties.class);
        return properties == null || properties.allowGetters() ? List.of() : List.of(properties.value());
    }

    private static boolean isIgnored(AnnotatedElement member) {
        var ignore = AnnotatedElementUtils.findMergedAnnotation(member, JsonIgnore.class);
        var property = AnnotatedElementUtils.findMergedAnnotation(member, JsonProperty.class);
        return (ignore != null && ignore.value())
                || (property != null && property.access() == JsonProperty.Access.WRITE_ONLY);
    }

    /** Returns the object, provided that each of the fields is null, zero, false or empty. */
    Object requireEmpty(Object target) {
        fields.forEach(field -> requireEmpty(field, target));
        nested.forEach((field, names) -> requireEmptyIn(ReflectionUtils.getField(field, target), names));
        return target;
    }

    /** Jackson applies the names to the elements of a container, and to the keys of a map. */
    private static void requireEmptyIn(@Nullable Object holder, List<String> names) {
        switch (HibernateValues.unwrap(holder)) {
            case null -> {}
            case Optional<?> optional -> requireEmptyIn(optional.orElse(null), names);
            case Object[] array -> requireEmptyIn(Arrays.asList(array), names);
            case Iterable<?> elements -> elements.forEach(element -> requireEmptyIn(element, names));
            case Map<?, ?> map ->
                map.forEach((key, value) -> {
                    Assert.isTrue(!names.contains(String.valueOf(key)), () -> "the key " + key + REMEDY);
                    requireEmptyIn(value, names);
                });
            case Object value ->
                ReflectionUtils.doWithFields(
                        value.getClass(),
                        field -> requireEmpty(field, value),
                        field -> names.contains(field.getName()) && field.trySetAccessible());
        }
    }

    private static void requireEmpty(Field field, Object target) {
        var value = HibernateValues.unwrap(ReflectionUtils.getField(field, target));
        var initial = Array.get(Array.newInstance(field.getType(), 1), 0);
        Assert.isTrue(
                ObjectUtils.isEmpty(value) || Objects.equals(value, initial),
                () -> field.getDeclaringClass().getName() + "." + field.getName() + REMEDY);
    }
}
