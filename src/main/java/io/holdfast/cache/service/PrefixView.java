package io.holdfast.cache.service;

import io.holdfast.cache.CacheQueryResult.PrefixEntry;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.apache.commons.codec.digest.DigestUtils;

/** The entries of a prefix as one read found them. All requests that shared the read get the same instance. */
public final class PrefixView {

    /** The number of hexadecimal digits in a state. */
    public static final int STATE_LENGTH = 32;

    private final String state;
    private final List<PrefixEntry> entries;
    private final long validMillis;
    private final Map<Boolean, byte[]> bodies = new ConcurrentHashMap<>();

    /** @param entries ordered by key */
    PrefixView(long birth, List<PrefixEntry> entries, long validMillis) {
        this.state = digest(birth, entries);
        this.entries = entries;
        this.validMillis = validMillis;
    }

    private static String digest(long birth, List<PrefixEntry> entries) {
        var text = new StringBuilder().append(birth);
        entries.forEach(
                entry -> text.append(" " + entry.version() + " " + entry.key().length() + " " + entry.key()));
        return HexFormat.of().formatHex(DigestUtils.sha256(text.toString()), 0, STATE_LENGTH / 2);
    }

    /** A digest of the cache's birth, the keys and their versions, which is the same on every node. */
    public String state() {
        return state;
    }

    public List<PrefixEntry> entries() {
        return entries;
    }

    /** The time from the read until the first entry expires. */
    long validMillis() {
        return validMillis;
    }

    /** Returns the response body. It is encoded once, so that memory does not grow with the number of watchers. */
    public byte[] body(boolean isBase64, Supplier<byte[]> encoder) {
        return bodies.computeIfAbsent(isBase64, _ -> encoder.get());
    }
}
