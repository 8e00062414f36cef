package io.holdfast.cache.service;

import io.holdfast.cache.CacheCommand;
import io.holdfast.cache.CacheCommand.DeleteAll;
import io.holdfast.cache.CacheCommand.Item;
import io.holdfast.cache.CacheCommand.Removal;
import io.holdfast.cache.CacheCommand.WriteAll;
import io.holdfast.cache.CacheLimits;
import io.holdfast.cache.CacheResult.Batched;
import io.holdfast.cache.CacheResult.ItemResult;
import io.holdfast.cache.CacheResult.Reason;
import io.holdfast.cache.CacheSettings.Backing;
import io.holdfast.cache.access.EntryAccess;
import io.holdfast.cache.catalog.CacheDefinition;
import io.holdfast.web.ProblemException;
import io.holdfast.web.RequestInput;
import io.holdfast.web.Results;
import io.holdfast.web.routing.DataGroupMutation;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import org.springframework.stereotype.Component;

/** Changes many entries, split by data group; the groups work in parallel. */
@Component
public final class BatchOperations {

    /**
     * The result of writing or deleting one key.
     *
     * @param applied false if the item belongs to an atomic batch that was refused
     */
    public record ItemChange(String key, ItemResult result, boolean applied) {}

    /** The items of a request that go to one group in one step, with their positions in the request. */
    private record Part<T>(int group, int number, List<T> items, List<Integer> places) {}

    /** The result of a part. */
    private record Outcome(Batched batched, boolean replayed) {

        private boolean isFull() {
            return batched.items().stream().anyMatch(each -> each.refused() == Reason.FULL);
        }
    }

    private final CacheRouter cacheRouter;
    private final EntryAccess entryAccess;
    private final Eviction eviction;
    private final MemoryEviction memoryEviction;

    BatchOperations(
            CacheRouter cacheRouter, EntryAccess entryAccess, Eviction eviction, MemoryEviction memoryEviction) {
        this.memoryEviction = memoryEviction;
        this.cacheRouter = cacheRouter;
        this.entryAccess = entryAccess;
        this.eviction = eviction;
    }

    public List<ItemChange> write(
            CacheDefinition cache, List<Item> drafts, boolean atomic, DataGroupMutation mutation) {
        memoryEviction.throttle(drafts.size());
        settle(cache, drafts, Item::key, Item::ifVersion);
        var parts = parts(cache, drafts, Item::key, BatchOperations::size, atomic);
        return changed(
                cache,
                parts,
                drafts.stream().map(Item::key).toList(),
                mutation,
                some -> RequestInput.valid(() -> new WriteAll(cache.cache(), some, atomic)));
    }

    /**
     * A batch refuses version conditions that only the backing store could decide, so those keys are looked up first.
     */
    private <T> void settle(
            CacheDefinition cache, List<T> items, Function<T, String> key, ToLongFunction<T> ifVersion) {
        if (cache.settings().backing() == Backing.NONE) {
            return;
        }
        var asked = items.stream()
                .filter(item -> ifVersion.applyAsLong(item) == CacheCommand.SOME_VERSION
                        || ifVersion.applyAsLong(item) == CacheCommand.NO_VERSION)
                .map(item -> CacheRouter.key(cache, key.apply(item)))
                .toList();
        var unused = cacheRouter.each(asked, entryAccess::settle);
    }

    private static long size(Item item) {
        var content = item.draft().content();
        // Tags and lifetimes are small in comparison, and the limit for log entries has room for them.
        return item.key().length() + 100L + (content == null ? 0 : content.size());
    }

    public List<ItemChange> remove(
            CacheDefinition cache, List<Removal> removals, boolean atomic, DataGroupMutation mutation) {
        settle(cache, removals, Removal::key, Removal::ifVersion);
        var parts = parts(cache, removals, Removal::key, _ -> 100, atomic);
        return changed(
                cache,
                parts,
                removals.stream().map(Removal::key).toList(),
                mutation,
                some -> RequestInput.valid(() -> new DeleteAll(cache.cache(), some, atomic)));
    }

    private <T> List<Part<T>> parts(
            CacheDefinition cache, List<T> items, Function<T, String> key, ToLongFunction<T> size, boolean atomic) {

        var open = new TreeMap<Integer, Part<T>>();
        var sizes = new TreeMap<Integer, Long>();
        var parts = new ArrayList<Part<T>>();
        for (int place = 0; place < items.size(); place++) {
            var item = items.get(place);
            int group = cacheRouter.homeOf(CacheRouter.key(cache, key.apply(item)));
            long bytes = sizes.getOrDefault(group, 0L) + size.applyAsLong(item);
            if (!open.containsKey(group) || (bytes > CacheLimits.BATCH_BYTES_MAX && !atomic)) {
                var part = new Part<T>(group, parts.size(), new ArrayList<>(), new ArrayList<>());
                open.put(group, part);
                parts.add(part);
                bytes = size.applyAsLong(item);
            }
            sizes.put(group, bytes);
            open.get(group).items().add(item);
            open.get(group).places().add(place);
        }
        if (atomic && parts.size() > 1) {
            throw new ProblemException(CacheProblems.apart());
        }
        return parts;
    }

    private <T> List<ItemChange> changed(
            CacheDefinition cache,
            List<Part<T>> parts,
            List<String> keys,
            DataGroupMutation mutation,
            Function<List<T>, CacheCommand> command) {
        var commands = parts.stream().map(part -> command.apply(part.items())).toList();
        mutation.check();
        var outcomes = cacheRouter.each(parts, part -> {
            var first = submit(mutation, "b" + part.number(), part.group(), commands.get(part.number()));
            return first.isFull() ? retried(cache, part, first, mutation, command) : first;
        });
        if (outcomes.stream().allMatch(Outcome::replayed)) {
            mutation.replayed();
        }
        var results = new ItemChange[keys.size()];
        for (var part : parts) {
            var batched = outcomes.get(part.number()).batched();
            if (batched.crowded()) {
                eviction.begin(cache.cache(), part.group());
            }
            for (int i = 0; i < part.places().size(); i++) {
                int place = part.places().get(i);
                results[place] = new ItemChange(keys.get(place), batched.items().get(i), batched.done());
            }
        }
        return List.of(results);
    }

    private Outcome submit(DataGroupMutation mutation, String name, int group, CacheCommand command) {
        var reply = cacheRouter.submit(mutation, name, group, command);
        return new Outcome(Results.expect(reply.result(), Batched.class), reply.replayed());
    }

    /**
     * Evicts entries, and retries the items that were refused because the cache was full; an atomic batch is retried as
     * a whole.
     */
    private <T> Outcome retried(
            CacheDefinition cache,
            Part<T> part,
            Outcome first,
            DataGroupMutation mutation,
            Function<List<T>, CacheCommand> command) {
        eviction.evict(cache.cache(), part.group());
        var before = first.batched();
        if (before.isTemporary() && !first.replayed()) {
            // The idempotency key is still free, and a client's retry will look for the result there.
            return submit(mutation, "b" + part.number(), part.group(), command.apply(part.items()));
        }
        var places = IntStream.range(0, part.items().size())
                .filter(i -> !before.done() || before.items().get(i).refused() == Reason.FULL)
                .boxed()
                .toList();
        // The refusal is stored under the first idempotency key, so the retry needs a new one.
        var again = submit(
                mutation,
                "b" + part.number() + "room",
                part.group(),
                command.apply(places.stream().map(part.items()::get).toList()));
        var items = new ArrayList<>(before.items());
        for (int i = 0; i < places.size(); i++) {
            items.set(places.get(i), again.batched().items().get(i));
        }
        return new Outcome(
                new Batched(items, again.batched().done(), again.batched().crowded()),
                first.replayed() && again.replayed());
    }
}
