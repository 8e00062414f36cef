package io.holdfast.cache.redis;

import java.nio.charset.StandardCharsets;

/** Builds the keys in Redis. They contain the cluster's id, so that clusters do not read each other's entries. */
final class RedisCacheKeys {

    private final String prefix;

    RedisCacheKeys(String prefix, String cluster) {
        this.prefix = prefix + ":cache:" + cluster;
    }

    /** The key of the set that lists the key spaces a group has used. */
    byte[] spaces(String group) {
        return bytes(prefix + ':' + group);
    }

    /** The key of the hash that holds a key space's watermark and term. */
    byte[] meta(KeySpace space) {
        return bytes(base(space));
    }

    /** The key of the hash that holds an entry or its tombstone. */
    byte[] entry(KeySpace space, String key) {
        return bytes(base(space) + ':' + key);
    }

    private String base(KeySpace space) {
        return prefix + ':' + space.group() + ':' + space.name();
    }

    /** A pattern that matches the keys of all entries in the key space. */
    String pattern(KeySpace space) {
        var literal = new StringBuilder();
        for (char c : base(space).toCharArray()) {
            literal.append("[]*?^\\".indexOf(c) < 0 ? "" : "\\").append(c);
        }
        return literal + ":*";
    }

    static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
