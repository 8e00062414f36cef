package io.holdfast.client;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Options for writing a cache entry. Instances are immutable; each method returns a modified copy. */
public final class EntryOptions {

    private static final EntryOptions DEFAULTS = new EntryOptions(null, List.of());

    private final Duration ttl;
    private final List<String> tags;

    private EntryOptions(Duration ttl, List<String> tags) {
        this.ttl = ttl;
        this.tags = tags;
    }

    /** Returns options with the cache's default time to live and no tags. */
    public static EntryOptions defaults() {
        return DEFAULTS;
    }

    /** Sets how long the entry is fresh, which must be positive. */
    public EntryOptions ttl(Duration time) {
        return new EntryOptions(time == null ? null : Request.lifetime(time), tags);
    }

    /** Keeps the entry fresh indefinitely, whatever the cache's default time to live. */
    public EntryOptions neverExpires() {
        return new EntryOptions(Duration.ZERO, tags);
    }

    /** Sets the tags by which {@link SharedCache#purge} finds the entry: up to 32, of printable ASCII characters. */
    public EntryOptions tags(String... tags) {
        for (var tag : tags) {
            // Tags are sent in a header, in which the JDK's client replaces all other characters.
            if (tag.isEmpty() || !tag.chars().allMatch(c -> c >= ' ' && c < 0x7f)) {
                throw new IllegalArgumentException(
                        "the tag \"" + tag + "\" must consist of printable ASCII characters");
            }
        }
        return new EntryOptions(ttl, List.of(tags));
    }

    private static String quoted(String tag) {
        return '"' + tag.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }

    int tagBytes() {
        return tags.stream().mapToInt(tag -> 2 * tag.length() + 3).sum();
    }

    String query() {
        return ttl == null ? "" : "?ttl=" + Request.duration(ttl);
    }

    /** Returns the parameter of a fill lease that limits the lifetime of a negative entry. */
    String leaseParameter() {
        return ttl == null ? "" : "; value-ttl=" + Request.duration(ttl);
    }

    Request tag(Request request) {
        return tags.isEmpty()
                ? request
                : request.header(
                        "Cache-Tag", tags.stream().map(EntryOptions::quoted).collect(Collectors.joining(" ")));
    }

    /** Returns the options as the members of a batch item. */
    Map<String, Object> members() {
        var members = new LinkedHashMap<String, Object>();
        members.put("tags", tags);
        if (ttl != null) {
            members.put("ttl", Request.duration(ttl));
        }
        return members;
    }
}
