package io.holdfast.spring;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonIgnoreType;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.ObjectUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.StringUtils;

/**
 * The fields of a class that Java's serialization or Jackson would not write, because they may hold secrets. An object
 * is cached only while they are empty. Omitting their contents instead would make a hit differ from the result.
 */
record WithheldFields(List<Field> fields) {

    static WithheldFields among(Class<?> type, List<Field> fields) {
        return new WithheldFields(
                fields.stream().filter(field -> isWithheld(type, field)).toList());
    }

    private static boolean isWithheld(Class<?> type, Field field) {
        var properties = AnnotatedElementUtils.findMergedAnnotation(type, JsonIgnoreProperties.class);
        var name = StringUtils.capitalize(field.getName());
        var accessors = Stream.of(
                ReflectionUtils.findMethod(type, field.getName()),
                ReflectionUtils.findMethod(type, "get" + name),
                ReflectionUtils.findMethod(type, "is" + name),
                ReflectionUtils.findMethod(type, "set" + name, field.getType()));
        return Modifier.isTransient(field.getModifiers())
                || (properties != null
                        && !properties.allowGetters()
                        && List.of(properties.value()).contains(field.getName()))
                || AnnotatedElementUtils.hasAnnotation(field.getType(), JsonIgnoreType.class)
                || isIgnored(field)
                || accessors.filter(Objects::nonNull).anyMatch(WithheldFields::isIgnored);
    }

    private static boolean isIgnored(AnnotatedElement member) {
        var ignore = AnnotatedElementUtils.findMergedAnnotation(member, JsonIgnore.class);
        var property = AnnotatedElementUtils.findMergedAnnotation(member, JsonProperty.class);
        return (ignore != null && ignore.value())
                || (property != null && property.access() == JsonProperty.Access.WRITE_ONLY);
    }

    /** Returns the object, provided that each of the fields is null, zero, false or empty. */
    Object requireEmpty(Object target) {
        for (var field : fields) {
            var value = HibernateValues.unwrap(ReflectionUtils.getField(field, target));
            var initial = Array.get(Array.newInstance(field.getType(), 1), 0);
            if (!ObjectUtils.isEmpty(value) && !Objects.equals(value, initial)) {
                throw new IllegalArgumentException(
                        field.getDeclaringClass().getName() + "." + field.getName()
                                + " is transient or hidden from JSON, so its contents must not be stored; use a record without it");
            }
        }
        return target;
    }
}
