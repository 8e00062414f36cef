package io.holdfast.cache.service;

import io.holdfast.cache.CacheCommand.DeleteAll;
import io.holdfast.cache.CacheCommand.Removal;
import io.holdfast.cache.CacheLimits;
import io.holdfast.cache.CacheQuery;
import io.holdfast.cache.CacheQuery.Keys;
import io.holdfast.cache.CacheResult.Batched;
import io.holdfast.cache.CacheSettings;
import io.holdfast.cache.catalog.CacheDefinition;
import io.holdfast.cluster.DataGroupReply;
import io.holdfast.core.Command;
import io.holdfast.web.ProblemException;
import io.holdfast.web.RequestInput;
import io.holdfast.web.Results;
import io.holdfast.web.routing.DataGroupMutation;
import java.util.ArrayList;
import java.util.List;
import org.springframework.stereotype.Component;

/** Deletes the entries of a prefix: one batch in each data group, so that a retry replays exactly these batches. */
@Component
public final class PrefixDeletion {

    /** @param more whether a batch was full, so that entries may be left */
    public record Outcome(long deleted, boolean more) {}

    private final CacheRouter cacheRouter;
    private final PrefixReader reader;

    PrefixDeletion(CacheRouter cacheRouter, PrefixReader reader) {
        this.cacheRouter = cacheRouter;
        this.reader = reader;
    }

    public Outcome delete(CacheDefinition cache, String prefix, DataGroupMutation mutation) {
        if (cache.settings().backing() != CacheSettings.Backing.NONE) {
            throw ProblemException.badRequest("a deletion by prefix would miss the entries of " + cache.cache()
                    + " that only Redis has; tag the entries, and purge the tag");
        }
        var groups = RequestInput.valid(() -> reader.groups(new CacheQuery.OfPrefix(cache.cache(), prefix)));
        mutation.check();
        var replies = cacheRouter.each(groups, group -> {
            var command = new DeleteAll(cache.cache(), removals(cache, prefix, group), false);
            return cacheRouter.submit(mutation, "g" + group, group, command);
        });
        if (replies.stream().allMatch(DataGroupReply::replayed)) {
            mutation.replayed();
        }
        long deleted = 0;
        boolean more = false;
        for (var reply : replies) {
            var items = Results.expect(reply.result(), Batched.class).items();
            deleted += items.stream().filter(item -> item.refused() == null).count();
            more |= items.size() == CacheLimits.BATCH_MAX;
        }
        return new Outcome(deleted, more);
    }

    private List<Removal> removals(CacheDefinition cache, String prefix, int group) {
        cacheRouter.ensurePartition(cache, group);
        var removals = new ArrayList<Removal>();
        String after = "";
        while (after != null && removals.size() < CacheLimits.BATCH_MAX) {
            var page = cacheRouter
                    .group(group)
                    .ask(new Keys(cache.cache(), after, CacheLimits.BATCH_MAX - removals.size(), prefix));
            page.keys().forEach(key -> removals.add(new Removal(key.key(), Command.ANY_VERSION)));
            after = page.next();
        }
        // A removal that cannot succeed still stores or replays the result under the idempotency key.
        return removals.isEmpty() ? List.of(new Removal(prefix, Long.MAX_VALUE)) : removals;
    }
}
