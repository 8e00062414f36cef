package io.holdfast.spring;

import java.util.Collection;
import java.util.List;
import java.util.function.Function;

/**
 * Describes how the values of one type are split into parts and rebuilt from them.
 *
 * @param name identifies the type and the meaning of its parts in stored entries
 */
record ValueType(String name, Function<Object, Collection<?>> split, Function<List<Object>, Object> join) {

    static <T> ValueType of(
            String name, Class<T> type, Function<T, Collection<?>> split, Function<List<Object>, Object> join) {
        return new ValueType(name, value -> split.apply(type.cast(value)), join);
    }
}
