package io.holdfast.cache.redis;

import io.holdfast.cache.access.BackingStore.Unreachable;
import io.holdfast.redis.RedisCalls;

/** Why data could not be written back to Redis, or looked up there. */
record WriteBackFailure(Kind kind, String why) {

    /** Ordered by severity. */
    enum Kind {
        NONE("reached", "Redis accepts all changes"),
        REFUSED("refusing", "Redis refuses some changes; they wait in the log"),
        REPLICA("refusing", "Redis is a replica; new changes wait in the log"),
        FULL("full", "Redis is out of memory (maxmemory); new changes wait in the log"),
        UNREACHABLE("unreachable", "Redis cannot be reached; new changes wait in the log");

        /** The state in the health endpoint. */
        final String state;

        final String text;

        Kind(String state, String text) {
            this.state = state;
            this.text = text;
        }
    }

    static final WriteBackFailure NONE = new WriteBackFailure(Kind.NONE, "");

    static WriteBackFailure of(RuntimeException failure) {
        return switch (failure) {
            case Unreachable _ -> new WriteBackFailure(Kind.UNREACHABLE, String.valueOf(failure.getMessage()));
            case RedisRefusedException _
            when RedisCalls.isFromReplica(failure) ->
                new WriteBackFailure(Kind.REPLICA, String.valueOf(failure.getMessage()));
            case RedisRefusedException redisRefusedException ->
                new WriteBackFailure(
                        redisRefusedException.isForWantOfRoom() ? Kind.FULL : Kind.REFUSED,
                        String.valueOf(redisRefusedException.getMessage()));
            default -> new WriteBackFailure(Kind.REFUSED, failure.toString());
        };
    }
}
