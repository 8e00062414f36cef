package io.holdfast.cache.partition;

import io.holdfast.cache.CacheCommand;
import io.holdfast.cache.CacheCommand.NewEntry;
import io.holdfast.cache.CacheCommand.Write;
import io.holdfast.cache.CacheKey;
import io.holdfast.cache.CacheLimits;
import io.holdfast.cache.CacheName;
import io.holdfast.cache.CacheQuery;
import io.holdfast.cache.CacheQueryResult;
import io.holdfast.cache.CacheQueryResult.EntryLookup;
import io.holdfast.cache.CacheQueryResult.PartView;
import io.holdfast.cache.CacheResult;
import io.holdfast.cache.CacheSettings;
import io.holdfast.cache.CacheSettings.Backing;
import io.holdfast.cache.EntryContent;
import io.holdfast.cache.FillLease;
import io.holdfast.cache.Freshness;
import io.holdfast.core.Event;
import io.holdfast.core.FeatureBound;
import io.holdfast.core.InMemoryKeyValueStore;
import io.holdfast.core.KeyValueStore;
import io.holdfast.core.Payload;
import io.holdfast.core.Stamp;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** A state machine with one cache, and a clock that the test controls. */
final class CacheFixture {

    static final CacheName USERS = new CacheName("users");
    static final Freshness MINUTE = new Freshness(60_000, 0, 0);

    private final CacheMachine machine;
    private long sequence;
    private long now = 1_000_000;
    private List<Event> happened = new ArrayList<>();

    CacheFixture() {
        this(Backing.NONE, 1L << 30);
    }

    CacheFixture(Backing backing, long bytesMax) {
        this(new InMemoryKeyValueStore(), CacheLimits.STEP_MAX, backing, bytesMax);
    }

    CacheFixture(KeyValueStore keyValueStore, int stepMax, Backing backing, long bytesMax) {
        machine = new CacheMachine(keyValueStore, stepMax);
        var settings = new CacheSettings(bytesMax, Freshness.NEVER_EXPIRES, 0, 1_000, backing);
        ask(new CacheCommand.Configure(USERS, 1, 1, settings, bytesMax));
    }

    CacheMachine machine() {
        return machine;
    }

    long sequence() {
        return sequence;
    }

    long now() {
        return now;
    }

    /** The events since the last call. */
    List<Event> happened() {
        var events = List.copyOf(happened);
        happened = new ArrayList<>();
        return events;
    }

    /** Advances the clock and performs all due work; returns the number of steps that it took. */
    int pass(long millis) {
        now += millis;
        int steps = 0;
        while (isDue()) {
            tick();
            steps++;
        }
        return steps;
    }

    /** Advances the clock without a timer step. */
    void passUnseen(long millis) {
        now += millis;
    }

    boolean isDue() {
        return machine.nextDeadline().orElse(Long.MAX_VALUE) <= now;
    }

    void tick() {
        happened.addAll(machine.timePassed(new Stamp(++sequence, now)));
    }

    CacheResult ask(CacheCommand command) {
        var commandOutcome = machine.apply(new Stamp(++sequence, now), command, FeatureBound.CURRENT);
        happened.addAll(commandOutcome.events());
        return commandOutcome.result();
    }

    static CacheKey key(String key) {
        return new CacheKey(USERS, key);
    }

    static EntryContent text(String text) {
        return new EntryContent("text/plain", false, new Payload(text.getBytes(StandardCharsets.UTF_8)));
    }

    static NewEntry newEntry(String text, Freshness freshness, String... tags) {
        return new NewEntry(text(text), freshness, List.of(tags));
    }

    CacheResult write(String key, NewEntry newEntry) {
        return ask(new Write(key(key), newEntry, CacheCommand.ANY_VERSION, null));
    }

    long written(String key, String text, String... tags) {
        return ((CacheResult.Written) write(key, newEntry(text, Freshness.NEVER_EXPIRES, tags))).version();
    }

    CacheResult fill(String key, NewEntry newEntry, long basis) {
        return ask(new Write(key(key), newEntry, CacheCommand.ANY_VERSION, new FillLease(1, 1, basis)));
    }

    EntryLookup see(String key) {
        return (EntryLookup) machine.query(new CacheQuery.OfEntry(key(key)), now);
    }

    PartView view() {
        return (PartView) machine.query(new CacheQuery.OfPart(USERS), now);
    }

    List<CacheQueryResult.DirtyRow> dirty() {
        return ((CacheQueryResult.DirtyRows) machine.query(new CacheQuery.Dirty(USERS, 0, "", 100), now)).rows();
    }
}
