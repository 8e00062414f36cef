package io.holdfast.placement;

import java.nio.charset.StandardCharsets;
import org.apache.commons.codec.digest.MurmurHash3;

/** The hash slots that are distributed over the data groups: {@value #COUNT}, a number that never changes. */
public final class HashSlots {

    public static final int COUNT = 1_024;

    private HashSlots() {}

    /**
     * The slot of a queue's shard. The shards of one queue have adjacent slots, so that they are in different groups.
     */
    public static int of(String queue, int shard) {
        return Math.floorMod(hash(queue, 0) + shard, COUNT);
    }

    /** The shard of a routing key; messages with equal keys go to the same shard. */
    public static int shard(String routeKey, int shards) {
        return Math.floorMod(hash(routeKey, 0), shards);
    }

    /** Places stored data, so it must never change. It is no protection against names that were chosen to collide. */
    static int hash(String text, int seed) {
        var bytes = text.getBytes(StandardCharsets.UTF_8);
        return MurmurHash3.hash32x86(bytes, 0, bytes.length, seed);
    }
}
