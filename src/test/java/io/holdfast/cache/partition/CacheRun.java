package io.holdfast.cache.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cache.BackingStoreWatermark;
import io.holdfast.cache.CacheCommand;
import io.holdfast.cache.CacheCommand.Item;
import io.holdfast.cache.CacheCommand.Removal;
import io.holdfast.cache.CacheCommand.Victim;
import io.holdfast.cache.CacheEvent;
import io.holdfast.cache.CacheKey;
import io.holdfast.cache.CacheLimits;
import io.holdfast.cache.CacheName;
import io.holdfast.cache.CacheQuery;
import io.holdfast.cache.CacheQueryResult;
import io.holdfast.cache.CacheQueryResult.EntryLookup;
import io.holdfast.cache.CacheQueryResult.Kind;
import io.holdfast.cache.CacheQueryResult.PartView;
import io.holdfast.cache.CacheQueryResult.PrefixEntries;
import io.holdfast.cache.CacheQueryResult.PrefixEntry;
import io.holdfast.cache.CacheResult;
import io.holdfast.cache.CacheResult.Reason;
import io.holdfast.cache.CacheResult.Refused;
import io.holdfast.cache.FillLease;
import io.holdfast.core.Event;
import io.holdfast.core.InMemoryKeyValueStore;
import io.holdfast.core.Stamp;
import io.holdfast.testing.Rows;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Applies each operation to both the state machine and the naive caches, and compares the outcomes. */
final class CacheRun {

    private final int stepMax;
    private final TreeMap<CacheName, NaiveCache> naive = new TreeMap<>();
    private InMemoryKeyValueStore keyValueStore = new InMemoryKeyValueStore();
    private CacheMachine machine;
    private long sequence;
    private long now;
    private long births = 1;
    private long versions;
    /** The time of each step, needed for fill leases. */
    private final List<Long> times = new ArrayList<>();

    private CacheRun(int stepMax) {
        this.stepMax = stepMax;
        this.machine = new CacheMachine(keyValueStore, stepMax);
        times.add(0L);
    }

    /** Runs the operations on a state machine that does all due work in a single timer step. */
    static void inOneStep(List<CacheMove> moves) {
        play(new CacheRun(CacheLimits.STEP_MAX), moves);
    }

    /**
     * Runs the operations on a state machine that sweeps one row per timer step. The size limit is raised, because
     * purged entries occupy space until they are swept.
     */
    static void rowByRow(List<CacheMove> moves) {
        play(new CacheRun(1), moves);
    }

    private static void play(CacheRun run, List<CacheMove> moves) {
        moves.forEach(run::play);
        run.settle();
        CacheMove.CACHES.forEach(run::compareViews);
        run.reload();
    }

    private boolean isPatient() {
        return stepMax == 1;
    }

    private Stamp next() {
        times.add(now);
        return new Stamp(++sequence, now);
    }

    private void play(CacheMove move) {
        switch (move) {
            case CacheMove.Pass pass -> now += pass.millis();
            case CacheMove.Reload _ -> reload();
            default -> {
                if (move instanceof CacheMove.ClearMove) {
                    // Finish the sweep first: a clear does not write back earlier deletions again, and whether any
                    // exist depends on the sweep's progress.
                    settle();
                }
                passTime();
                var command = commandOf(move);
                if (command != null) {
                    compare(command);
                }
            }
        }
        if (move instanceof CacheMove.Pass) {
            passTime();
        }
        CacheMove.CACHES.forEach(this::compareViews);
    }

    private boolean isDue() {
        return machine.nextDeadline().orElse(Long.MAX_VALUE) <= now;
    }

    private void passTime() {
        if (isDue()) {
            machine.timePassed(next());
        }
        naive.values().forEach(cache -> cache.timePassed(now));
    }

    private void settle() {
        while (isDue()) {
            machine.timePassed(next());
        }
        naive.values().forEach(cache -> cache.timePassed(now));
    }

    private @Nullable CacheCommand commandOf(CacheMove move) {
        return switch (move) {
            case CacheMove.ConfigureMove make -> {
                births += make.births();
                versions += make.newer() ? 1 : 0;
                var there = naive.get(make.cache());
                var settings = there == null ? make.settings() : there.settings;
                long bytesMax = isPatient() ? 1 << 30 : make.bytesMax();
                yield new CacheCommand.Configure(make.cache(), births, versions, settings, bytesMax);
            }
            case CacheMove.DropMove remove -> new CacheCommand.Drop(remove.cache(), births + remove.births());
            case CacheMove.WriteMove put -> write(put);
            case CacheMove.DeleteMove take ->
                new CacheCommand.Delete(
                        new CacheKey(take.cache(), take.key()), version(take.cache(), take.key(), take.condition()));
            case CacheMove.IncrementMove count ->
                new CacheCommand.Increment(
                        new CacheKey(count.cache(), count.key()),
                        count.by(),
                        count.windows(),
                        version(count.cache(), count.key(), count.condition()));
            case CacheMove.TouchMove touch ->
                new CacheCommand.Touch(
                        new CacheKey(touch.cache(), touch.key()),
                        touch.windows(),
                        version(touch.cache(), touch.key(), touch.condition()));
            case CacheMove.WriteAllMove all -> writeAll(all);
            case CacheMove.DeleteAllMove all -> deleteAll(all);
            case CacheMove.PurgeMove sweep -> new CacheCommand.Purge(sweep.cache(), sweep.tags(), sweep.soft());
            case CacheMove.ClearMove empty -> new CacheCommand.Clear(empty.cache());
            case CacheMove.EvictMove shrink -> evict(shrink);
            case CacheMove.WriteBack back -> clean(back);
            case CacheMove.AttachStoreMove meet -> meet(meet);
            case CacheMove.LookUp look -> lookUp(look);
            case CacheMove.Pass _, CacheMove.Reload _ -> throw new IllegalArgumentException("no command: " + move);
        };
    }

    private CacheCommand write(CacheMove.WriteMove put) {
        long basis = basis(put.basis());
        return new CacheCommand.Write(
                new CacheKey(put.cache(), put.key()),
                put.draft(),
                version(put.cache(), put.key(), put.condition()),
                put.basis() < 0 ? null : new FillLease(1, 1, basis));
    }

    private long basis(int steps) {
        long basis = Math.max(0, sequence - steps);
        // Avoid leases older than the maximum lifetime: the change history needed to validate them may be gone.
        while (basis < sequence && times.get((int) basis) < now - CacheLimits.FILL_MILLIS_MAX + 1_000) {
            basis++;
        }
        return basis;
    }

    private CacheCommand writeAll(CacheMove.WriteAllMove all) {
        var items = IntStream.range(0, all.keys().size())
                .mapToObj(i -> new Item(
                        all.keys().get(i),
                        all.drafts().get(i),
                        version(all.cache(), all.keys().get(i), all.conditions().get(i))))
                .toList();
        return new CacheCommand.WriteAll(all.cache(), items, all.atomic());
    }

    private CacheCommand deleteAll(CacheMove.DeleteAllMove all) {
        var items = IntStream.range(0, all.keys().size())
                .mapToObj(i -> new Removal(
                        all.keys().get(i),
                        version(all.cache(), all.keys().get(i), all.conditions().get(i))))
                .toList();
        return new CacheCommand.DeleteAll(all.cache(), items, all.atomic());
    }

    private long version(CacheName cache, String key, CacheMove.Condition condition) {
        return switch (condition) {
            case ANY -> CacheCommand.ANY_VERSION;
            case NONE -> CacheCommand.NO_VERSION;
            case SOME -> CacheCommand.SOME_VERSION;
            case WRONG -> sequence + 1_000_000;
            case CURRENT -> naive.containsKey(cache) ? naive.get(cache).versionOf(key) : 0;
        };
    }

    /** Evicts the least recently written entries if the cache is too large; otherwise its first entries. */
    private @Nullable CacheCommand evict(CacheMove.EvictMove shrink) {
        var crowd = ((CacheQueryResult.Victims)
                machine.query(new CacheQuery.SelectVictims(shrink.cache(), shrink.most()), now));
        var cache = naive.get(shrink.cache());
        if (cache == null) {
            return null;
        }
        if (!isPatient()) {
            same(crowdOf(cache, shrink.most()), crowd.victims(), "victims");
        }
        var victims = new ArrayList<>(crowd.victims());
        if (victims.isEmpty()) {
            cache.entries.entrySet().stream()
                    .limit(shrink.most())
                    .forEach(entry -> victims.add(new Victim(entry.getKey(), entry.getValue().version)));
        }
        if (victims.isEmpty()) {
            return null;
        }
        victims.replaceAll(victim -> shrink.outdated() ? new Victim(victim.key(), victim.version() - 1) : victim);
        return new CacheCommand.Evict(shrink.cache(), victims);
    }

    private static List<Victim> crowdOf(NaiveCache cache, int most) {
        var victims = new ArrayList<Victim>();
        long over = cache.settings.evicts() ? cache.bytes() - cache.bytesMax : 0;
        var eldest = cache.entries.entrySet().stream()
                .sorted((one, other) -> one.getValue().version == other.getValue().version
                        ? one.getKey().compareTo(other.getKey())
                        : Long.compare(one.getValue().version, other.getValue().version))
                .toList();
        for (var entry : eldest) {
            if (over > 0 && victims.size() < most && !cache.dirty.containsKey(entry.getKey())) {
                victims.add(new Victim(entry.getKey(), entry.getValue().version));
                over -= entry.getValue().bytes(entry.getKey());
            }
        }
        return victims;
    }

    private @Nullable CacheCommand clean(CacheMove.WriteBack back) {
        var dirty = dirty(back.cache());
        var cache = naive.get(back.cache());
        if (cache == null || dirty.isEmpty()) {
            return null;
        }
        if (store(back.cache()).life() == 0) {
            return meet(new CacheMove.AttachStoreMove(back.cache(), false));
        }
        var row = dirty.get(back.place() % dirty.size());
        boolean matches = !back.outdated()
                && cache.dirty.containsKey(row.key())
                && cache.dirty.get(row.key()) == row.gone()
                && (row.gone() || cache.versionOf(row.key()) == row.version());
        if (matches) {
            cache.clean(row.key());
        }
        long version = back.outdated() ? row.version() - 1 : row.version();
        return new CacheCommand.Clean(
                back.cache(),
                store(back.cache()).life(),
                store(back.cache()).mark() + 1,
                List.of(new Victim(row.key(), version)));
    }

    private BackingStoreWatermark store(CacheName cache) {
        var view = (PartView) machine.query(new CacheQuery.OfPart(cache), now);
        return view.store() == null ? BackingStoreWatermark.START : view.store();
    }

    private @Nullable CacheCommand meet(CacheMove.AttachStoreMove meet) {
        var cache = naive.get(meet.cache());
        if (cache == null) {
            return null;
        }
        var store = store(meet.cache());
        boolean loses = meet.lost() && store.mark() > 0;
        return new CacheCommand.AttachStore(meet.cache(), cache.birth, store.life(), "run", loses ? 0 : store.mark());
    }

    /**
     * Returns a command that reloads the entry from the backing store. Returns null for entries that cannot be
     * compared: those that Redis would have removed by now, and those made stale by one of several purges.
     */
    private @Nullable CacheCommand lookUp(CacheMove.LookUp look) {
        var cache = naive.get(look.cache());
        var stored = cache == null ? null : cache.stored.get(look.key());
        if (stored == null || stored.keptUntil() <= now || (stored.purges > 1 && !stored.hasEnded)) {
            return null;
        }
        long left = stored.freshUntil == NaiveCache.NEVER ? CacheQueryResult.NEVER_EXPIRES : stored.freshUntil - now;
        return new CacheCommand.Reload(
                new CacheKey(look.cache(), look.key()),
                store(look.cache()).epoch(),
                stored.version,
                new CacheCommand.NewEntry(stored.content, stored.freshness, stored.tags),
                left,
                new FillLease(1, 1, basis(look.basis())));
    }

    private List<CacheQueryResult.DirtyRow> dirty(CacheName cache) {
        var rows = new ArrayList<CacheQueryResult.DirtyRow>();
        var inquiry = new CacheQuery.Dirty(cache, 0, "", 2);
        for (var page = page(inquiry); !page.isEmpty(); page = page(inquiry)) {
            rows.addAll(page);
            inquiry = new CacheQuery.Dirty(
                    cache, page.getLast().version(), page.getLast().key(), 2);
        }
        return rows;
    }

    private List<CacheQueryResult.DirtyRow> page(CacheQuery.Dirty inquiry) {
        return ((CacheQueryResult.DirtyRows) machine.query(inquiry, now)).rows();
    }

    private void compare(CacheCommand command) {
        var certain = machine.answerWithoutLog(command, now);
        var foreseen = certain == null ? machine.rejectWithoutLog(command, now) : certain;
        var at = next();
        var events = new ArrayList<Event>();
        var known = command.cache() == null ? BackingStoreWatermark.START : store(command.cache());
        var actual = machine.apply(at, command, NaiveCache.levelAt(at));
        var cache = command.cache() == null ? null : naive.get(command.cache());
        if (cache != null) {
            cache.undecided = undecided(command, actual.result());
        }
        if (cache != null && isPatient() && isVoid(command, actual.result())) {
            // An entry that expired before a purge may be removed by either the expiry or the purge.
            cache.refused++;
            cache.fillsVoid++;
            return;
        }
        var expected = apply(at, command, events, known);
        if (expected != null) {
            same(expected, actual.result(), command);
            same(events, actual.events(), command);
        }
        if (foreseen != null) {
            same(foreseen, actual.result(), "foreseen");
        }
    }

    /**
     * Returns the keys for which the state machine defers to the backing store. The naive cache may know their state
     * even though the state machine does not.
     */
    private static List<String> undecided(CacheCommand command, Object result) {
        var keys = new ArrayList<String>();
        command.keys(key -> keys.add(key.key()));
        var undecided = new ArrayList<String>();
        if (result instanceof Refused refused && refused.reason() == Reason.ELSEWHERE) {
            undecided.addAll(keys);
        }
        if (result instanceof CacheResult.Batched batched) {
            for (int i = 0; i < keys.size(); i++) {
                if (batched.items().get(i).refused() == Reason.ELSEWHERE) {
                    undecided.add(keys.get(i));
                }
            }
        }
        return undecided;
    }

    private static boolean isVoid(CacheCommand command, Object result) {
        return command instanceof CacheCommand.Write
                && result instanceof Refused refused
                && refused.reason() == Reason.FILL_VOID;
    }

    private @Nullable CacheResult apply(
            Stamp at, CacheCommand command, List<Event> events, BackingStoreWatermark known) {
        var cache = naive.get(command.cache());
        switch (command) {
            case CacheCommand.Configure configure -> {
                return configure(cache, configure, events);
            }
            case CacheCommand.Drop drop -> {
                if (cache != null && cache.birth <= drop.birth()) {
                    naive.remove(drop.cache());
                    events.add(new CacheEvent.PartDropped(drop.cache(), cache.birth));
                }
                return new CacheResult.Dropped();
            }
            default -> {}
        }
        if (cache == null) {
            return new Refused(Reason.NO_CACHE, 0);
        }
        if (command instanceof CacheCommand.Clean || command instanceof CacheCommand.AttachStore) {
            if (command instanceof CacheCommand.AttachStore meet && cache.isBacked()) {
                cache.meet(meet.found() < known.mark());
            }
            return null;
        }
        cache.at = at;
        cache.events = events;
        return cache.apply(command);
    }

    private CacheResult configure(@Nullable NaiveCache cache, CacheCommand.Configure command, List<Event> events) {
        if (cache != null && cache.birth < command.birth()) {
            return new Refused(Reason.EARLIER_CACHE, cache.birth);
        }
        if (cache == null) {
            cache = new NaiveCache(command);
            naive.put(command.cache(), cache);
            events.add(new CacheEvent.PartMade(command.cache(), command.birth()));
        } else if (cache.birth == command.birth() && command.version() > cache.version) {
            cache.version = command.version();
            cache.bytesMax = command.bytesMax();
        }
        return new CacheResult.Configured(cache.birth, cache.version);
    }

    private void reload() {
        var rows = new Rows();
        machine.save(rows);
        var copy = new InMemoryKeyValueStore();
        keyValueStore.scan(new byte[0], new byte[] {-1, -1}, (key, value) -> {
            copy.put(key, value);
            return true;
        });
        keyValueStore = copy;
        machine = new CacheMachine(keyValueStore, stepMax);
        machine.load(rows.source(), CachePrimitive.CACHE.snapshotVersion());
        var again = new Rows();
        machine.save(again);
        same(rows, again, "rows");
    }

    private void compareViews(CacheName name) {
        var cache = naive.get(name);
        for (var key : CacheMove.KEYS) {
            var entryLookup = (EntryLookup) machine.query(new CacheQuery.OfEntry(new CacheKey(name, key)), now);
            if (cache == null) {
                same(Kind.NO_CACHE, entryLookup.kind(), key);
            } else if (entryLookup.kind() == Kind.DUE) {
                same(true, isDue(), "what is due waits for a step to come");
            } else {
                compareEntry(cache, key, entryLookup);
            }
        }
        if (cache != null) {
            comparePrefix(cache, sequence % 4 == 0 ? "" : "l");
        }
        if (!isDue()) {
            compareWhole(name, cache);
        }
    }

    private void comparePrefix(NaiveCache cache, String prefix) {
        var view = (PrefixEntries) machine.query(new CacheQuery.OfPrefix(cache.cache, prefix), now);
        if (view.validMillis() <= 0) {
            same(true, isDue(), "an expired entry waits for a timer step");
            return;
        }
        var expected = new ArrayList<PrefixEntry>();
        cache.entries.forEach((key, entry) -> {
            if (key.startsWith(prefix) && entry.kind == Kind.PRESENT) {
                expected.add(new PrefixEntry(key, entry.version, entry.content, entry.freshUntil <= now));
            }
        });
        long bytes = expected.stream()
                .mapToLong(entry -> entry.key().getBytes(StandardCharsets.UTF_8).length
                        + entry.content().size())
                .sum();
        same(bytes > CacheLimits.VIEW_BYTES_MAX, view.tooLarge(), "too large");
        same(view.tooLarge() ? List.of() : expected, view.entries(), "view");
    }

    private void compareEntry(NaiveCache cache, String key, EntryLookup entryLookup) {
        var entry = cache.entries.get(key);
        same(entry == null ? Kind.MISSING : entry.kind, entryLookup.kind(), key);
        if (entry == null) {
            return;
        }
        same(entry.version, entryLookup.version(), key);
        same(entry.content, entryLookup.content(), key);
        same(entry.tags, entryLookup.tags(), key);
        same(entry.freshness, entryLookup.windows(), key);
        same(now - entry.written, entryLookup.ageMillis(), key);
        same(
                entry.freshUntil == NaiveCache.NEVER ? NaiveCache.NEVER : entry.freshUntil - now,
                entryLookup.freshMillis(),
                key);
        same(entry.due() == NaiveCache.NEVER ? NaiveCache.NEVER : entry.due() - now, entryLookup.shownMillis(), key);
        same(cache.dirty.containsKey(key), entryLookup.dirty(), key);
    }

    private void compareWhole(CacheName name, @Nullable NaiveCache cache) {
        var view = (PartView) machine.query(new CacheQuery.OfPart(name), now);
        same(cache != null, view.known(), name);
        if (cache == null) {
            return;
        }
        same(cache.entries.values().stream().filter(e -> e.kind == Kind.PRESENT).count(), view.present(), "present");
        same(
                cache.entries.values().stream()
                        .filter(e -> e.kind == Kind.STALE_IF_ERROR)
                        .count(),
                view.kept(),
                "kept");
        same(
                cache.entries.values().stream()
                        .filter(e -> e.kind == Kind.NEGATIVE)
                        .count(),
                view.absent(),
                "absent");
        same(cache.bytes(), view.bytes(), "bytes");
        same((long) cache.dirty.size(), view.dirty(), "dirty");
        same(cache.dirtyBytes(), view.dirtyBytes(), "dirty bytes");
        same(false, view.sweeping(), "sweeping");
        var dirty = new TreeMap<String, Boolean>();
        dirty(name).forEach(row -> dirty.put(row.key(), row.gone()));
        same(cache.dirty, dirty, "dirty rows");
        var keys = (CacheQueryResult.KeyPage) machine.query(new CacheQuery.Keys(name, "", 100), now);
        same(
                List.copyOf(cache.entries.keySet()),
                keys.keys().stream().map(CacheQueryResult.KeyMark::key).toList(),
                "keys");
        var tally = view.tally();
        same(
                List.of(
                        cache.written,
                        cache.deleted,
                        cache.evicted,
                        cache.purges,
                        cache.clears,
                        cache.fills,
                        cache.fillsVoid,
                        cache.refused),
                List.of(
                        tally.written(),
                        tally.deleted(),
                        tally.evicted(),
                        tally.purges(),
                        tally.clears(),
                        tally.fills(),
                        tally.fillsVoid(),
                        tally.refused()),
                "tally");
    }

    /** Asserts equality. For speed, AssertJ is called only if the values differ. */
    private static void same(@Nullable Object expected, @Nullable Object actual, Object what) {
        if (expected == null ? actual != null : !expected.equals(actual)) {
            assertThat(actual).as("%s", what).isEqualTo(expected);
        }
    }
}
