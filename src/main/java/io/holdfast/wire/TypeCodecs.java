package io.holdfast.wire;

import io.holdfast.core.Command;
import io.holdfast.core.RemoteQuery;
import io.holdfast.core.RemoteQueryResult;
import io.holdfast.core.Result;
import java.lang.reflect.AnnotatedParameterizedType;
import java.lang.reflect.AnnotatedType;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/** Finds and caches the codec of each type. All reflection happens here, before the first byte is written. */
final class TypeCodecs {

    private final Map<Class<?>, RecordCodec> records = new ConcurrentHashMap<>();
    private final TaggedCodec commands = new TaggedCodec("command");
    private final TaggedCodec results = new TaggedCodec("result");
    private final TaggedCodec inquiries = new TaggedCodec("inquiry");
    private final TaggedCodec answers = new TaggedCodec("answer");

    TaggedCodec commands() {
        return commands;
    }

    TaggedCodec results() {
        return results;
    }

    TaggedCodec inquiries() {
        return inquiries;
    }

    TaggedCodec answers() {
        return answers;
    }

    RecordCodec ofRecord(Class<?> type) {
        var known = records.get(type);
        if (known != null) {
            return known;
        }
        var codec = RecordCodec.of(type, this);
        records.put(type, codec);
        return codec;
    }

    byte[] encode(Record value) {
        return encode(value, _ -> {});
    }

    /** @param needs receives the feature level that a node needs to read the bytes */
    byte[] encode(Record value, IntConsumer needs) {
        try (var out = new CborWriter()) {
            ofRecord(value.getClass()).write(out, value);
            needs.accept(out.featureLevel());
            return out.take();
        }
    }

    <T extends Record> T decode(Class<T> type, byte[] bytes) {
        try (var in = new CborReader(bytes)) {
            var value = type.cast(ofRecord(type).read(in));
            in.expectEnd();
            return value;
        }
    }

    TypeCodec of(RecordComponent component) {
        return of(component.getAnnotatedType(), component);
    }

    private TypeCodec of(AnnotatedType annotated, RecordComponent component) {
        var typeCodec = annotated instanceof AnnotatedParameterizedType generic
                ? ofGeneric(generic, component)
                : of(annotated.getType());
        if (!annotated.isAnnotationPresent(Nullable.class)) {
            return typeCodec;
        }
        if (typeCodec.takesNull()) {
            throw new IllegalArgumentException("null would be ambiguous in " + component);
        }
        return new CollectionCodecs.OfNullable(typeCodec);
    }

    private TypeCodec of(Type type) {
        if (!(type instanceof Class<?> rawType)) {
            throw withoutCodec(type);
        }
        var scalar = ScalarCodec.of(rawType);
        if (scalar != null) {
            return scalar;
        }
        if (rawType.isEnum()) {
            return new CollectionCodecs.OfEnum(rawType.getEnumConstants());
        }
        if (rawType.isRecord()) {
            return ofRecord(rawType);
        }
        return ofFamily(rawType);
    }

    private TypeCodec ofFamily(Class<?> family) {
        if (!family.isInterface()) {
            throw withoutCodec(family);
        }
        if (Command.class.isAssignableFrom(family)) {
            return commands.codecOf(family);
        }
        if (Result.class.isAssignableFrom(family)) {
            return results.codecOf(family);
        }
        if (RemoteQuery.class.isAssignableFrom(family)) {
            return inquiries.codecOf(family);
        }
        if (RemoteQueryResult.class.isAssignableFrom(family)) {
            return answers.codecOf(family);
        }
        throw withoutCodec(family);
    }

    private TypeCodec ofGeneric(AnnotatedParameterizedType annotated, RecordComponent component) {
        var type = (ParameterizedType) annotated.getType();
        var arguments = annotated.getAnnotatedActualTypeArguments();
        if (type.getRawType() == List.class) {
            return new CollectionCodecs.OfList(of(arguments[0], component));
        }
        if (type.getRawType() == Map.class
                && arguments[0].getType() == String.class
                && arguments[1].getType() == String.class) {
            return new CollectionCodecs.OfMap();
        }
        if (type.getRawType() instanceof Class<?> family && RemoteQuery.class.isAssignableFrom(family)) {
            return ofFamily(family);
        }
        throw withoutCodec(type);
    }

    private static IllegalArgumentException withoutCodec(Type type) {
        return new IllegalArgumentException("there is no codec for " + type);
    }
}
