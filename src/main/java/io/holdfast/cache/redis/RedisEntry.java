package io.holdfast.cache.redis;

import static io.holdfast.cache.redis.RedisCacheKeys.bytes;
import static io.holdfast.cache.redis.RedisCacheKeys.text;

import io.holdfast.cache.CacheCommand.NewEntry;
import io.holdfast.cache.CacheQueryResult;
import io.holdfast.cache.CacheQueryResult.DirtyRow;
import io.holdfast.cache.EntryContent;
import io.holdfast.cache.Freshness;
import io.holdfast.cache.access.BackingStore.Stored;
import io.holdfast.core.Payload;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The representation of an entry in Redis: a hash that expires at the end of the entry's last stale window. */
final class RedisEntry {

    static final String VERSION = "version";
    static final String KIND = "kind";
    private static final String TYPE = "type";
    private static final String VALUE = "value";
    private static final String WINDOWS = "windows";
    private static final String TAGS = "tags";
    private static final String DEFLATED = "deflated";

    /** The number of {@link #arguments} for one row: its version, its kind, its time to live, and its fields. */
    static final int WIDTH = 8;

    private static final String PRESENT = "present";
    private static final String ABSENT = "absent";
    static final String GONE = "gone";

    private static final byte[] NOTHING = new byte[0];

    private RedisEntry() {}

    /** Versions are compared as text, because numbers in Lua are not exact beyond 53 bits. */
    static byte[] version(long version) {
        return bytes("%019d".formatted(version));
    }

    /** @param tombstoneMillis how long a deletion is remembered */
    static List<byte[]> arguments(DirtyRow row, long tombstoneMillis) {
        var content = row.content();
        if (row.gone()) {
            return List.of(
                    version(row.version()),
                    bytes(GONE),
                    number(tombstoneMillis),
                    NOTHING,
                    NOTHING,
                    NOTHING,
                    NOTHING,
                    NOTHING);
        }
        boolean isForEver = row.remainingMillis() == CacheQueryResult.NEVER_EXPIRES;
        return List.of(
                version(row.version()),
                bytes(content == null ? ABSENT : PRESENT),
                number(isForEver ? 0 : Math.max(1, row.remainingMillis())),
                content == null ? NOTHING : bytes(content.type()),
                content == null ? NOTHING : content.value().bytes(),
                bytes(windows(row.windows())),
                bytes(joined(row.tags())),
                number(content != null && content.deflated() ? 1 : 0));
    }

    private static byte[] number(long number) {
        return bytes(Long.toString(number));
    }

    private static String windows(Freshness freshness) {
        return freshness.freshMillis() + " " + freshness.staleMillis() + " " + freshness.errorMillis();
    }

    /**
     * @param leftMillis remaining time to live; negative if the key never expires
     * @return null for a tombstone
     */
    static @Nullable Stored read(Map<String, byte[]> fields, long leftMillis) {
        var kind = textOf(fields, KIND);
        if (kind.equals(GONE)) {
            return null;
        }
        var freshness = freshness(textOf(fields, WINDOWS));
        var content = kind.equals(ABSENT)
                ? null
                : new EntryContent(
                        textOf(fields, TYPE), textOf(fields, DEFLATED).equals("1"), new Payload(of(fields, VALUE)));
        var tags = textOf(fields, TAGS);
        var newEntry = new NewEntry(content, freshness, parted(tags));
        long after = Math.max(freshness.staleMillis(), freshness.errorMillis());
        return new Stored(
                Long.parseLong(textOf(fields, VERSION)),
                newEntry,
                leftMillis < 0 ? CacheQueryResult.NEVER_EXPIRES : leftMillis - after);
    }

    private static Freshness freshness(String text) {
        var parts = text.split(" ");
        if (parts.length != 3) {
            throw new IllegalArgumentException("invalid entry lifetimes: " + text);
        }
        return new Freshness(Long.parseLong(parts[0]), Long.parseLong(parts[1]), Long.parseLong(parts[2]));
    }

    private static String textOf(Map<String, byte[]> fields, String name) {
        return text(of(fields, name));
    }

    private static byte[] of(Map<String, byte[]> fields, String name) {
        return fields.getOrDefault(name, NOTHING);
    }

    /**
     * Joins the tags with spaces, or ends each with a line feed if one contains a space. No tag contains a line feed.
     */
    static String joined(List<String> tags) {
        return tags.stream().anyMatch(tag -> tag.indexOf(' ') >= 0)
                ? String.join("\n", tags) + '\n'
                : String.join(" ", tags);
    }

    static List<String> parted(String tags) {
        return tags.isEmpty() ? List.of() : List.of(tags.split(tags.indexOf('\n') < 0 ? " " : "\n"));
    }
}
