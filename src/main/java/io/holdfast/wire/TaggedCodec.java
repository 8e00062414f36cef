package io.holdfast.wire;

import io.holdfast.core.Primitive;
import io.holdfast.core.TypeTag;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Encodes values of a sealed family by their type tag: the numbers of primitive, type and version come before the
 * components. Commands, results, remote queries and query results each have their own codec.
 */
final class TaggedCodec {

    private static final int HEAD_SIZE = 3;
    private static final int NUMBER_BITS = 8;

    private record Tagged(int primitive, TypeTag<?> tag, RecordCodec codec) {}

    private final String what;
    private final Map<Integer, Tagged> byNumber = new HashMap<>();
    private final Map<Class<?>, Tagged> byType = new HashMap<>();

    TaggedCodec(String what) {
        this.what = what;
    }

    void add(Primitive<?, ?> primitive, List<? extends TypeTag<?>> tags, TypeCodecs typeCodecs) {
        for (var tag : tags) {
            var tagged = new Tagged(primitive.number(), tag, typeCodecs.ofRecord(tag.type()));
            var other = byNumber.put(key(primitive.number(), tag.number(), tag.version()), tagged);
            if (other != null || byType.put(tag.type(), tagged) != null) {
                throw new IllegalArgumentException(
                        "two " + what + "s of " + primitive.name() + " share a tag: " + tag.type());
            }
        }
    }

    private static int key(int primitive, int number, int version) {
        return (primitive << NUMBER_BITS | number) << NUMBER_BITS | version;
    }

    private static boolean isByte(int value) {
        return value >= 0 && value <= TypeTag.NUMBER_MAX;
    }

    /** The codec of a record component that is declared with the family's interface. */
    TypeCodec codecOf(Class<?> family) {
        return new TypeCodec() {
            @Override
            public void write(CborWriter out, @Nullable Object value) {
                TaggedCodec.this.write(out, value);
            }

            @Override
            public Object read(CborReader in) {
                var value = TaggedCodec.this.read(in);
                if (!family.isInstance(value)) {
                    throw in.unreadable(value.getClass() + " is not valid at this position");
                }
                return value;
            }
        };
    }

    private void write(CborWriter out, @Nullable Object value) {
        var tagged = value == null ? null : byType.get(value.getClass());
        if (tagged == null) {
            throw new IllegalArgumentException("this " + what + " has no tag: " + value);
        }
        int size = tagged.codec().size(value);
        out.startArray(HEAD_SIZE + size);
        out.writeLong(tagged.primitive());
        out.writeLong(tagged.tag().number());
        out.writeLong(tagged.tag().version());
        tagged.codec().writeComponents(out, value, size);
        out.endArray();
    }

    private Object read(CborReader in) {
        int size = in.startArray();
        int primitive = in.readInt();
        int number = in.readInt();
        int version = in.readInt();
        var tagged = isByte(primitive) && isByte(number) && isByte(version)
                ? byNumber.get(key(primitive, number, version))
                : null;
        if (tagged == null) {
            throw in.unreadable(
                    "no %s has number %d, version %d in primitive %d".formatted(what, number, version, primitive));
        }
        var value = tagged.codec().readComponents(in, size - HEAD_SIZE);
        in.endArray();
        return value;
    }
}
