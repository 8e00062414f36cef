package io.holdfast.cache.partition;

import io.holdfast.cache.CacheCommand;
import io.holdfast.cache.CacheCommand.NewEntry;
import io.holdfast.cache.CacheEvent;
import io.holdfast.cache.CacheKey;
import io.holdfast.cache.CacheName;
import io.holdfast.cache.CacheQueryResult.Kind;
import io.holdfast.cache.CacheResult;
import io.holdfast.cache.CacheResult.ItemResult;
import io.holdfast.cache.CacheResult.Reason;
import io.holdfast.cache.CacheResult.Refused;
import io.holdfast.cache.CacheSettings;
import io.holdfast.cache.CacheSettings.Backing;
import io.holdfast.cache.EntryContent;
import io.holdfast.cache.Freshness;
import io.holdfast.core.Event;
import io.holdfast.core.FeatureBound;
import io.holdfast.core.Payload;
import io.holdfast.core.Stamp;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** A naive implementation of a cache partition: purges take effect at once, and nothing is ever forgotten. */
final class NaiveCache {

    static final long NEVER = Long.MAX_VALUE;

    static final class Entry {
        Kind kind = Kind.PRESENT;
        long version;
        long written;
        long freshUntil;
        Freshness freshness = Freshness.NEVER_EXPIRES;
        List<String> tags = List.of();

        @Nullable
        EntryContent content;

        /**
         * For an entry in the backing store: the number of purges of its tags since it was stored. {@link #hasEnded}
         * is set if one of them removed it.
         */
        int purges;

        boolean hasEnded;

        Entry copy() {
            var copy = new Entry();
            copy.version = version;
            copy.freshUntil = freshUntil;
            copy.freshness = freshness;
            copy.tags = tags;
            copy.content = content;
            return copy;
        }

        long keptUntil() {
            long window = Math.max(freshness.staleMillis(), freshness.errorMillis());
            return freshUntil == NEVER ? NEVER : freshUntil + window;
        }

        long due() {
            long window = freshness.staleMillis();
            if (kind == Kind.STALE_IF_ERROR) {
                window = Math.max(window, freshness.errorMillis());
            }
            return freshUntil == NEVER ? NEVER : freshUntil + window;
        }

        long bytes(String key) {
            return 200L + key.getBytes(StandardCharsets.UTF_8).length + (content == null ? 0 : content.size());
        }
    }

    final CacheName cache;
    final long birth;
    long version;
    CacheSettings settings;
    long bytesMax;
    final TreeMap<String, Entry> entries = new TreeMap<>();
    /** The keys that have not been written back yet; the value is true for a deletion. */
    final TreeMap<String, Boolean> dirty = new TreeMap<>();

    /** The content of the backing store. */
    final TreeMap<String, Entry> stored = new TreeMap<>();
    /**
     * The keys of the current command for which the state machine cannot tell whether the backing store has an entry.
     */
    List<String> undecided = List.of();
    /** Keys whose state only the backing store knows. */
    final TreeSet<String> onlyStored = new TreeSet<>();

    /** The sizes of the entries that the current command is going to write. */
    private final Map<String, Long> accepted = new TreeMap<>();

    private boolean judgesNetGrowth;
    private boolean batchFits;
    private boolean batchKeepsBacklog;

    private final Map<String, Long> changed = new LinkedHashMap<>();
    private final Map<String, Long> purged = new LinkedHashMap<>();
    private long cleared = -1;
    long written;
    long deleted;
    long evicted;
    long purges;
    long clears;
    long fills;
    long fillsVoid;
    long refused;
    Stamp at = Stamp.ZERO;
    List<Event> events = new ArrayList<>();

    NaiveCache(CacheCommand.Configure command) {
        cache = command.cache();
        birth = command.birth();
        version = command.version();
        settings = command.settings();
        bytesMax = command.bytesMax();
    }

    boolean isBacked() {
        return settings.backing() != Backing.NONE;
    }

    long bytes() {
        return entries.entrySet().stream()
                .mapToLong(entry -> entry.getValue().bytes(entry.getKey()))
                .sum();
    }

    long dirtyBytes() {
        return dirty.entrySet().stream()
                .mapToLong(entry -> entry.getValue()
                        ? 200 + entry.getKey().getBytes(StandardCharsets.UTF_8).length
                        : entries.get(entry.getKey()).bytes(entry.getKey()))
                .sum();
    }

    void timePassed(long now) {
        for (var key : List.copyOf(entries.keySet())) {
            var entry = entries.get(key);
            if (entry.kind == Kind.PRESENT
                    && entry.due() <= now
                    && entry.freshness.errorMillis() > entry.freshness.staleMillis()) {
                entry.kind = Kind.STALE_IF_ERROR;
            }
            if (entry.due() <= now) {
                end(key);
            }
        }
    }

    private void end(String key) {
        entries.remove(key);
        if (isBacked()) {
            dirty.put(key, true);
        }
    }

    /** Mixes the rules of old and new log entries. */
    static int levelAt(Stamp step) {
        return step.sequence() % 2 == 0 ? FeatureBound.FIRST : FeatureBound.CURRENT;
    }

    CacheResult apply(CacheCommand command) {
        accepted.clear();
        judgesNetGrowth = levelAt(at) >= FeatureBound.ISOLATION;
        batchFits = false;
        batchKeepsBacklog = false;
        if (judgesNetGrowth && command instanceof CacheCommand.WriteAll all && all.atomic()) {
            long size = bytes();
            long backlog = 0;
            for (var item : all.items()) {
                size += growth(item.key(), weight(item.draft()));
                backlog += backlogGrowth(item.key(), weight(item.draft()));
            }
            batchFits = size <= Math.max(bytes(), bytesMax);
            batchKeepsBacklog = backlog <= 0;
        }
        return switch (command) {
            case CacheCommand.Write write -> write(write);
            case CacheCommand.Delete delete -> {
                var key = delete.key().key();
                var reason = refusal(key, delete.ifVersion());
                if (reason != null) {
                    yield refuse(reason, key);
                }
                yield new CacheResult.Deleted(at.sequence(), delete(key));
            }
            case CacheCommand.Increment increment -> increment(increment);
            case CacheCommand.Touch touch -> touch(touch);
            case CacheCommand.WriteAll all -> writeAll(all);
            case CacheCommand.DeleteAll all -> deleteAll(all);
            case CacheCommand.Purge purge -> purge(purge);
            case CacheCommand.Clear _ -> {
                entries.keySet().forEach(dirty::remove);
                entries.clear();
                onlyStored.clear();
                stored.clear();
                cleared = at.sequence();
                clears++;
                events.add(new CacheEvent.Cleared(cache, at.sequence()));
                yield new CacheResult.Purged(at.sequence());
            }
            case CacheCommand.Evict evict -> evict(evict);
            case CacheCommand.Reload reload -> reload(reload);
            default -> throw new IllegalArgumentException("not of a part: " + command);
        };
    }

    private boolean isShown(String key) {
        var entry = entries.get(key);
        return entry != null && entry.kind == Kind.PRESENT;
    }

    long versionOf(String key) {
        var entry = entries.get(key);
        return entry == null ? 0 : entry.version;
    }

    private boolean holds(String key, long condition) {
        if (condition == -1) {
            return true;
        }
        if (condition == -2 || condition == 0) {
            return isShown(key) == (condition == -2);
        }
        return versionOf(key) == condition;
    }

    private Refused refuse(Reason reason, String key) {
        refused++;
        return new Refused(reason, versionOf(key));
    }

    private @Nullable Reason room(String key, long weight) {
        if (settings.evicts()) {
            var reason = room(had(key), weight);
            boolean keepsBacklog = batchKeepsBacklog || backlogGrowth(key, weight) <= 0;
            return reason == Reason.BACKLOG && judgesNetGrowth && keepsBacklog ? null : reason;
        }
        var sizes = new TreeMap<String, Long>();
        entries.forEach((other, entry) -> sizes.put(other, entry.bytes(other)));
        sizes.putAll(accepted);
        sizes.put(key, weight + key.getBytes(StandardCharsets.UTF_8).length);
        if (!batchFits && sizes.get(key) > had(key) && sizes.values().stream().reduce(0L, Long::sum) > bytesMax) {
            return Reason.SIZE_LIMIT;
        }
        accepted.put(key, sizes.get(key));
        return null;
    }

    private @Nullable Reason room(long had, long weight) {
        long most = bytesMax + Math.max(bytesMax / 4, 4 << 20);
        if (!batchFits && weight > had && bytes() + weight - had > most) {
            return Reason.FULL;
        }
        return isBacked() && dirtyBytes() > bytesMax / 2 ? Reason.BACKLOG : null;
    }

    /** Whether the condition depends on an entry's existence, and the machine may be unable to tell. */
    private boolean isUndecided(String key, boolean matters) {
        boolean isUndecided = undecided.contains(key);
        if (isUndecided && !mayBeStored(key)) {
            throw new AssertionError(key + " is known, whatever the store has");
        }
        return matters && (isUndecided || onlyStored.contains(key));
    }

    private @Nullable Reason refusal(String key, long condition, NewEntry newEntry) {
        if (isUndecided(key, condition == -2 || condition == 0)) {
            return Reason.ELSEWHERE;
        }
        return holds(key, condition) ? room(key, weight(newEntry)) : Reason.VERSION_DIFFERS;
    }

    private @Nullable Reason refusal(String key, long condition) {
        if (isUndecided(key, condition == -2 || condition == 0)) {
            return Reason.ELSEWHERE;
        }
        if (!holds(key, condition)) {
            return Reason.VERSION_DIFFERS;
        }
        boolean adds = !entries.containsKey(key) && !dirty.containsKey(key);
        return adds && isBacked() && dirtyBytes() > bytesMax / 2 ? Reason.BACKLOG : null;
    }

    private long growth(String key, long weight) {
        return weight + key.getBytes(StandardCharsets.UTF_8).length - had(key);
    }

    private long backlogGrowth(String key, long weight) {
        if (!dirty.containsKey(key)) {
            return growth(key, weight) + had(key);
        }
        return dirty.get(key) ? weight - 200 : growth(key, weight);
    }

    private long had(String key) {
        var there = entries.get(key);
        return there == null ? 0 : there.bytes(key);
    }

    private static long weight(NewEntry newEntry) {
        return 200L + (newEntry.content() == null ? 0 : newEntry.content().size());
    }

    private boolean isVoid(String key, long basis, NewEntry newEntry) {
        return changed.getOrDefault(key, -1L) > basis
                || cleared > basis
                || newEntry.tags().stream().anyMatch(tag -> purged.getOrDefault(tag, -1L) > basis);
    }

    private CacheResult write(CacheCommand.Write write) {
        var key = write.key().key();
        var reason = refusal(key, write.ifVersion(), write.draft());
        if (reason == null && write.fill() != null && isVoid(key, write.fill().basis(), write.draft())) {
            fillsVoid++;
            reason = Reason.FILL_VOID;
        }
        if (reason != null) {
            return refuse(reason, key);
        }
        fills += write.fill() == null ? 0 : 1;
        boolean created = !isShown(key);
        put(key, write.draft());
        return new CacheResult.Written(at.sequence(), created, settings.evicts() && bytes() > bytesMax);
    }

    private void put(String key, NewEntry newEntry) {
        var entry = new Entry();
        entry.freshness = newEntry.windows();
        entry.freshUntil = newEntry.windows().freshMillis() == 0
                ? NEVER
                : at.millis() + newEntry.windows().freshMillis();
        entry.tags = newEntry.tags();
        put(key, entry, newEntry.content());
    }

    private void put(String key, Entry entry, @Nullable EntryContent content) {
        entry.kind = content == null ? Kind.NEGATIVE : Kind.PRESENT;
        entry.content = content;
        entry.version = at.sequence();
        entry.written = at.millis();
        entries.put(key, entry);
        onlyStored.remove(key);
        changed.put(key, at.sequence());
        if (isBacked()) {
            dirty.put(key, false);
        }
        written++;
        events.add(
                new CacheEvent.Written(new CacheKey(cache, key), at.sequence(), content == null ? -1 : content.size()));
    }

    private boolean delete(String key) {
        boolean existed = isShown(key);
        entries.remove(key);
        onlyStored.remove(key);
        changed.put(key, at.sequence());
        if (isBacked()) {
            dirty.put(key, true);
        }
        deleted++;
        events.add(new CacheEvent.Deleted(new CacheKey(cache, key), at.sequence()));
        return existed;
    }

    private CacheResult increment(CacheCommand.Increment command) {
        var key = command.key().key();
        if (isUndecided(key, command.ifVersion() <= 0)) {
            return refuse(Reason.ELSEWHERE, key);
        }
        if (!holds(key, command.ifVersion())) {
            return refuse(Reason.VERSION_DIFFERS, key);
        }
        var old = isShown(key) ? entries.get(key) : null;
        var content = old == null ? null : Objects.requireNonNull(old.content);
        BigInteger value = BigInteger.ZERO;
        if (content != null) {
            var text = new String(content.value().bytes(), StandardCharsets.ISO_8859_1);
            if (content.deflated() || text.length() > 20 || !text.matches("-?[0-9]+")) {
                return refuse(Reason.NOT_A_NUMBER, key);
            }
            value = new BigInteger(text);
        }
        var sum = value.add(BigInteger.valueOf(command.by()));
        if (sum.bitLength() > 63) {
            return refuse(Reason.OVERFLOW, key);
        }
        var counted = new EntryContent(
                content == null ? "text/plain" : content.type(),
                false,
                new Payload(sum.toString().getBytes(StandardCharsets.US_ASCII)));
        var reason = room(key, 200 + counted.size());
        if (reason != null) {
            return refuse(reason, key);
        }
        if (old == null) {
            put(key, new NewEntry(counted, command.windows(), List.of()));
        } else {
            put(key, old, counted);
        }
        return new CacheResult.Counted(at.sequence(), sum.longValueExact(), old == null);
    }

    private CacheResult touch(CacheCommand.Touch command) {
        var key = command.key().key();
        if (isUndecided(key, command.ifVersion() <= 0)) {
            return refuse(Reason.ELSEWHERE, key);
        }
        var old = isShown(key) ? entries.get(key) : null;
        if (old == null || old.freshUntil <= at.millis() || !holds(key, command.ifVersion())) {
            return refuse(Reason.VERSION_DIFFERS, key);
        }
        var touched = new NewEntry(old.content, command.windows(), old.tags);
        var reason = room(key, weight(touched));
        if (reason != null) {
            return refuse(reason, key);
        }
        put(key, touched);
        return new CacheResult.Written(at.sequence(), false, false);
    }

    private CacheResult writeAll(CacheCommand.WriteAll all) {
        var each = new ArrayList<ItemResult>();
        long weight = 0;
        for (var item : all.items()) {
            boolean counts = !judgesNetGrowth || growth(item.key(), weight(item.draft())) > 0;
            weight += counts ? weight(item.draft()) : 0;
            var reason = refusal(item.key(), item.ifVersion(), item.draft());
            reason = reason == null && counts && room(0, weight) == Reason.FULL ? Reason.FULL : reason;
            each.add(new ItemResult(
                    reason == null ? at.sequence() : versionOf(item.key()), !isShown(item.key()), reason));
        }
        if (isUndone(each, all.atomic())) {
            return undone(each);
        }
        for (int i = 0; i < each.size(); i++) {
            if (each.get(i).refused() == null) {
                put(all.items().get(i).key(), all.items().get(i).draft());
            }
        }
        return new CacheResult.Batched(each, true, settings.evicts() && bytes() > bytesMax);
    }

    private CacheResult deleteAll(CacheCommand.DeleteAll all) {
        var each = new ArrayList<ItemResult>();
        for (var item : all.items()) {
            var reason = refusal(item.key(), item.ifVersion());
            each.add(new ItemResult(
                    reason == null ? at.sequence() : versionOf(item.key()), isShown(item.key()), reason));
        }
        if (isUndone(each, all.atomic())) {
            return undone(each);
        }
        for (int i = 0; i < each.size(); i++) {
            if (each.get(i).refused() == null) {
                delete(all.items().get(i).key());
            }
        }
        return new CacheResult.Batched(each, true, settings.evicts() && bytes() > bytesMax);
    }

    private static boolean isUndone(List<ItemResult> each, boolean atomic) {
        return atomic && each.stream().anyMatch(one -> one.refused() != null);
    }

    private CacheResult undone(List<ItemResult> each) {
        refused++;
        var none = each.stream()
                .map(one -> one.refused() == null ? new ItemResult(0, false, null) : one)
                .toList();
        return new CacheResult.Batched(none, false, false);
    }

    private CacheResult purge(CacheCommand.Purge purge) {
        for (var key : List.copyOf(entries.keySet())) {
            var entry = entries.get(key);
            if (entry.tags.stream().noneMatch(purge.tags()::contains)) {
                continue;
            }
            changed.put(key, at.sequence());
            if (purge.soft()) {
                entry.freshUntil = Math.min(entry.freshUntil, at.millis());
            } else {
                end(key);
            }
        }
        for (var entry : stored.values()) {
            if (entry.tags.stream().anyMatch(purge.tags()::contains)) {
                entry.purges++;
                entry.hasEnded |= !purge.soft();
                entry.freshUntil = purge.soft() ? Math.min(entry.freshUntil, at.millis()) : entry.freshUntil;
            }
        }
        purge.tags().forEach(tag -> purged.put(tag, at.sequence()));
        purges++;
        events.add(new CacheEvent.Purged(cache, purge.tags(), purge.soft(), at.sequence()));
        return new CacheResult.Purged(at.sequence());
    }

    /** Writes the key's current state to the backing store and marks the key as clean. */
    void clean(String key) {
        if (dirty.remove(key)) {
            stored.remove(key);
        } else {
            stored.put(key, entries.get(key).copy());
        }
    }

    void meet(boolean lost) {
        if (lost) {
            stored.clear();
            onlyStored.clear();
            entries.keySet().forEach(key -> dirty.put(key, false));
        }
    }

    boolean mayBeStored(String key) {
        return isBacked() && !entries.containsKey(key) && !dirty.containsKey(key);
    }

    private CacheResult reload(CacheCommand.Reload reload) {
        var key = reload.key().key();
        if (!mayBeStored(key) || isVoid(key, reload.lookup().basis(), reload.draft())) {
            fillsVoid++;
            return new Refused(Reason.FILL_VOID, versionOf(key));
        }
        var entry = Objects.requireNonNull(stored.get(key));
        onlyStored.remove(key);
        if (entry.hasEnded) {
            changed.put(key, at.sequence());
            dirty.put(key, true);
            return new CacheResult.Deleted(at.sequence(), false);
        }
        if (room(0, 200L + (entry.content == null ? 0 : entry.content.size())) == Reason.FULL) {
            return refuse(Reason.FULL, key);
        }
        put(key, entry.copy(), entry.content);
        dirty.remove(key);
        boolean crowded = settings.evicts() && bytes() > bytesMax;
        timePassed(at.millis());
        return new CacheResult.Written(at.sequence(), true, crowded);
    }

    private CacheResult evict(CacheCommand.Evict evict) {
        int count = 0;
        for (var victim : evict.victims()) {
            if (settings.evicts() && versionOf(victim.key()) == victim.version() && !dirty.containsKey(victim.key())) {
                entries.remove(victim.key());
                if (isBacked()) {
                    onlyStored.add(victim.key());
                }
                count++;
            }
        }
        evicted += count;
        if (count > 0) {
            events.add(new CacheEvent.Evicted(cache, count));
        }
        return new CacheResult.Evicted(count);
    }
}
