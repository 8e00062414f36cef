package io.holdfast.testing;

import io.holdfast.core.KeyValueStore;
import io.holdfast.core.Primitive;
import io.holdfast.replica.Replica;
import io.holdfast.wire.Codec;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntFunction;

/** Empty replicas with a codec for their primitives. Codecs take long to create, so they are shared. */
public final class Replicas {

    private static final Map<List<? extends Primitive<?, ?>>, Codec> CODECS = new ConcurrentHashMap<>();

    private Replicas() {}

    public static Replica of(List<? extends Primitive<?, ?>> primitives) {
        return new Replica(primitives, codec(primitives));
    }

    public static Replica of(List<? extends Primitive<?, ?>> primitives, IntFunction<? extends KeyValueStore> stores) {
        return new Replica(primitives, codec(primitives), stores);
    }

    public static Codec codec(List<? extends Primitive<?, ?>> primitives) {
        return CODECS.computeIfAbsent(primitives, Codec::new);
    }
}
