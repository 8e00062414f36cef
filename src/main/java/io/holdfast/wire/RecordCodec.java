package io.holdfast.wire;

import io.holdfast.core.FeatureBound;
import io.holdfast.core.Since;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Array;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a record as an array of its components in order. A record with a single component, such as a name or a token,
 * is encoded as that component alone. Trailing components marked with {@link Since} may be left out.
 */
final class RecordCodec implements TypeCodec {

    private static final MethodType ACCESSOR = MethodType.methodType(Object.class, Object.class);
    private static final MethodType CONSTRUCTOR = MethodType.methodType(Object.class, Object[].class);

    /** A component marked with {@link Since}, and the value that it has when it is left out. */
    private record Appended(int level, @Nullable Object absent) {

        private static Appended of(RecordComponent component) {
            var type = component.getType();
            Object absent = type.isPrimitive()
                    ? Array.get(Array.newInstance(type, 1), 0)
                    : type.isEnum() ? type.getEnumConstants()[0] : type == List.class ? List.of() : null;
            return new Appended(component.getAnnotation(Since.class).value(), absent);
        }
    }

    private final Class<?> type;
    private final List<Appended> appended;
    private final int required;
    private final TypeCodec[] componentCodecs;
    private final MethodHandle[] accessors;
    private final MethodHandle constructor;

    private RecordCodec(
            Class<?> type, TypeCodec[] componentCodecs, MethodHandle[] accessors, MethodHandle constructor) {
        this.type = type;
        this.appended = Arrays.stream(type.getRecordComponents())
                .dropWhile(component -> !component.isAnnotationPresent(Since.class))
                .map(Appended::of)
                .toList();
        this.required = componentCodecs.length - appended.size();
        if (!appended.isEmpty() && required == 1) {
            throw new IllegalArgumentException(
                    type + " was encoded without an array, so nothing can be appended to it");
        }
        this.componentCodecs = componentCodecs;
        this.accessors = accessors;
        this.constructor = constructor;
    }

    /** Creates the codec of a record type by reflection; the type may be package-private. */
    static RecordCodec of(Class<?> type, TypeCodecs codecs) {
        var components = type.getRecordComponents();
        var componentCodecs = new TypeCodec[components.length];
        var accessors = new MethodHandle[components.length];
        try {
            var lookup = MethodHandles.privateLookupIn(type, MethodHandles.lookup());
            for (int i = 0; i < components.length; i++) {
                componentCodecs[i] = codecs.of(components[i]);
                accessors[i] = lookup.unreflect(components[i].getAccessor()).asType(ACCESSOR);
            }
            var types = Arrays.stream(components).map(RecordComponent::getType).toArray(Class<?>[]::new);
            var constructor = lookup.findConstructor(type, MethodType.methodType(void.class, types))
                    .asSpreader(Object[].class, types.length)
                    .asType(CONSTRUCTOR);
            return new RecordCodec(type, componentCodecs, accessors, constructor);
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException(type + " cannot be read and constructed by reflection", e);
        }
    }

    /** The number of components of this value that are encoded. */
    int size(@Nullable Object value) {
        int size = componentCodecs.length;
        while (size > required
                && Objects.equals(
                        component(size - 1, value),
                        appended.get(size - 1 - required).absent())) {
            size--;
        }
        return size;
    }

    @Override
    public void write(CborWriter out, @Nullable Object value) {
        if (componentCodecs.length == 1) {
            writeComponents(out, value, 1);
            return;
        }
        int size = size(value);
        out.startArray(size);
        writeComponents(out, value, size);
        out.endArray();
    }

    @Override
    public Object read(CborReader in) {
        if (componentCodecs.length == 1) {
            return readComponents(in, 1);
        }
        var value = readComponents(in, in.startArray());
        in.endArray();
        return value;
    }

    void writeComponents(CborWriter out, @Nullable Object value, int size) {
        if (size > required) {
            out.needs(appended.get(size - 1 - required).level());
        }
        if (value instanceof FeatureBound bound) {
            out.needs(bound.featureLevel());
        }
        for (int i = 0; i < size; i++) {
            componentCodecs[i].write(out, component(i, value));
        }
    }

    private @Nullable Object component(int i, @Nullable Object value) {
        try {
            return (Object) accessors[i].invokeExact(value);
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException("an accessor of " + type + " failed", e);
        }
    }

    Object readComponents(CborReader in, int size) {
        if (size < required || size > componentCodecs.length) {
            throw in.unreadable(type.getSimpleName() + " has missing or surplus components");
        }
        var components = new @Nullable Object[componentCodecs.length];
        for (int i = 0; i < componentCodecs.length; i++) {
            components[i] = i < size
                    ? componentCodecs[i].read(in)
                    : appended.get(i - required).absent();
        }
        try {
            return (Object) constructor.invokeExact(components);
        } catch (Error e) {
            throw e;
        } catch (Throwable e) {
            throw new UnreadableEntryException(type.getSimpleName() + " is not valid: " + e.getMessage(), e);
        }
    }

    @Override
    public boolean takesNull() {
        return componentCodecs.length == 1 && componentCodecs[0].takesNull();
    }
}
