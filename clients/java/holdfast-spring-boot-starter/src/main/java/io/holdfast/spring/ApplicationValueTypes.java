package io.holdfast.spring;

import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.beans.BeanUtils;
import org.springframework.objenesis.SpringObjenesis;
import org.springframework.util.ClassUtils;
import org.springframework.util.ObjectUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Derives the value types of arrays, enums, records and ordinary classes by reflection. A type's name is the class name,
 * followed by the names and types of the fields in parentheses, so it changes whenever the fields do.
 */
final class ApplicationValueTypes {

    private static final ClassValue<ValueType> TYPES = new ClassValue<>() {
        @Override
        protected ValueType computeValue(Class<?> type) {
            if (type.isArray()) {
                return arrayType(type);
            }
            if (type.isEnum()) {
                return enumType(type);
            }
            return type.isRecord() ? recordType(type) : objectType(type);
        }
    };

    private ApplicationValueTypes() {}

    /** @throws IllegalArgumentException if instances of the class cannot be restored from their fields */
    static ValueType of(Class<?> type) {
        return TYPES.get(type);
    }

    private static ValueType arrayType(Class<?> type) {
        return new ValueType(type.getTypeName(), array -> Arrays.asList(ObjectUtils.toObjectArray(array)), parts -> {
            var array = Array.newInstance(type.getComponentType(), parts.size());
            for (int i = 0; i < parts.size(); i++) {
                Array.set(array, i, parts.get(i));
            }
            return array;
        });
    }

    @SuppressWarnings({"unchecked", "rawtypes"}) // the caller has checked that the class is an enum
    private static ValueType enumType(Class type) {
        return ValueType.of(
                type.getName(),
                Enum.class,
                constant -> List.of(constant.name()),
                parts -> Enum.valueOf(type, (String) parts.get(0)));
    }

    private static ValueType recordType(Class<?> type) {
        var fields = Stream.of(type.getRecordComponents())
                .map(component -> ReflectionUtils.findField(type, component.getName()))
                .toList();
        fields.forEach(ReflectionUtils::makeAccessible);
        Constructor<?> constructor;
        try {
            constructor = type.getDeclaredConstructor(
                    fields.stream().map(Field::getType).toArray(Class<?>[]::new));
        } catch (NoSuchMethodException e) {
            throw new IllegalStateException(type.getName() + " has no canonical constructor", e);
        }
        var withheld = WithheldFields.among(type, fields);
        return new ValueType(name(type, fields), value -> read(fields, withheld.requireEmpty(value)), parts -> {
            var value = BeanUtils.instantiateClass(constructor, parts.toArray());
            if (!Arrays.deepEquals(parts.toArray(), read(fields, value).toArray())) {
                throw new IllegalArgumentException(
                        "the constructor of " + type.getName() + " changes the stored components");
            }
            return value;
        });
    }

    private static ValueType objectType(Class<?> type) {
        var fields = instanceFields(type);
        var constants = identityConstants(type);
        var withheld = WithheldFields.among(type, fields);
        var instantiator = new SpringObjenesis().getInstantiatorOf(type);
        Function<Object, Collection<?>> split = value -> {
            if (constants.contains(value)) {
                throw new IllegalArgumentException("a copy of a constant of " + type.getName()
                        + " would not equal the constant; use an enum or override equals");
            }
            return read(fields, withheld.requireEmpty(value));
        };
        return new ValueType(name(type, fields), split, parts -> {
            Object value = instantiator.newInstance();
            for (int i = 0; i < fields.size(); i++) {
                ReflectionUtils.setField(fields.get(i), value, parts.get(i));
            }
            return value;
        });
    }

    private static List<Field> instanceFields(Class<?> type) {
        var fields = new ArrayList<Field>();
        ReflectionUtils.doWithFields(type, fields::add, field -> !Modifier.isStatic(field.getModifiers()));
        if (type.isHidden() || fields.stream().anyMatch(Field::isSynthetic)) {
            throw new IllegalArgumentException(
                    type.getName() + " is a lambda or an inner class; use a top-level or static nested class");
        }
        if (BuiltInValueTypes.isJdk(type)
                || fields.stream().map(Field::getDeclaringClass).anyMatch(BuiltInValueTypes::isJdk)) {
            throw new IllegalArgumentException(
                    type.getName() + " is or extends an unsupported JDK class; use another type or a CacheCodec");
        }
        fields.sort(Comparator.comparing(Field::getName));
        fields.forEach(ReflectionUtils::makeAccessible);
        return fields;
    }

    /** Returns the instances that a class without an {@code equals} method declares as constants. */
    private static List<Object> identityConstants(Class<?> type) {
        if (overridesEquals(type)) {
            return List.of();
        }
        var constants = Stream.of(type.getDeclaredFields())
                .filter(field -> Modifier.isStatic(field.getModifiers()) && Modifier.isFinal(field.getModifiers()))
                .filter(field -> field.getType().isAssignableFrom(type) && field.trySetAccessible())
                .toList();
        return read(constants, null);
    }

    static boolean overridesEquals(Class<?> type) {
        return ClassUtils.getMethod(type, "equals", Object.class).getDeclaringClass() != Object.class;
    }

    private static String name(Class<?> type, List<Field> fields) {
        return fields.stream()
                .map(field -> field.getGenericType().getTypeName() + " " + field.getName())
                .collect(Collectors.joining(", ", type.getName() + "(", ")"));
    }

    private static List<Object> read(List<Field> fields, Object target) {
        return fields.stream()
                .map(field -> withJdkCollection(field.getType(), ReflectionUtils.getField(field, target)))
                .toList();
    }

    /** Replaces a library's collection with an equal JDK collection if the field is declared as an interface. */
    private static Object withJdkCollection(Class<?> declared, Object value) {
        boolean isInterface = declared == List.class || declared == Set.class || declared == Map.class;
        if (isInterface && HibernateValues.isCollection(value)) {
            return HibernateValues.copy(value, false);
        }
        if (!isInterface
                || value == null
                || BuiltInValueTypes.isJdk(value.getClass())
                || BuiltInValueTypes.of(value) != null) {
            return value;
        }
        Object copy;
        if (value instanceof Map<?, ?> map) {
            copy = new LinkedHashMap<>(map);
        } else {
            copy = value instanceof Set<?> set ? new LinkedHashSet<>(set) : new ArrayList<>((List<?>) value);
        }
        return value.equals(copy) ? copy : value;
    }
}
