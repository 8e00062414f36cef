package io.holdfast.client;

import java.util.Map;

/** Builds and sends the requests of one cache. */
record CacheRequests(CacheCircuitBreaker breaker, String cache) {

    /** The key that is probed after the failure of a request that has no single key. */
    static final String ANY_KEY = "holdfast-probe";

    private static final int VALUE_BYTES_MAX = 1 << 20;

    String path(String key) {
        return Request.path("caches", cache, "entries", Utf8.requireValid(key));
    }

    Request get(String key) {
        return Request.get(path(key)).accepting(404);
    }

    Request put(String key, Content value, EntryOptions options) {
        if (value.bytes().length > VALUE_BYTES_MAX) {
            var message = "the value for the key " + key + " in the cache " + cache + " has " + value.bytes().length
                    + " bytes, but the limit is " + VALUE_BYTES_MAX + "; store a smaller value";
            throw new HoldfastException("body-too-large", 413, message, Map.of(), null);
        }
        return options.tag(Request.put(path(key) + options.query(), value.bytes(), value.type()));
    }

    Reply send(String key, Request request) {
        return Wait.uninterruptibly(() -> send(key, request, Wait.NONE));
    }

    Reply send(String key, Request request, Wait wait) throws InterruptedException {
        return breaker.send(cache, key, request, wait);
    }

    static long version(Reply reply) {
        try { // a proxy that compresses makes the tag weak
            return Long.parseUnsignedLong(reply.header("ETag").replace("W/", "").replace("\"", ""));
        } catch (NumberFormatException e) {
            throw HoldfastException.incomplete("ETag", e);
        }
    }

    /**
     * Returns whether a key means the same in a batch as in a path. Other keys are sent alone, so that the result of a
     * call does not depend on concurrent calls.
     */
    static boolean isPlain(String key) {
        return !key.isEmpty()
                && key.length() <= 512
                && key.codePoints().noneMatch(c -> c == 0 || Character.getType(c) == Character.SURROGATE);
    }
}
