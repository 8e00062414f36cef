package io.holdfast.cache.web;

import io.holdfast.cache.web.CacheResponses.ItemView;
import io.holdfast.web.ProblemException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The items of a batch, split into valid and invalid ones.
 *
 * @param valid the valid items, in their order
 * @param refused by position in the request; null if the item is valid
 */
record BatchItems<T>(List<T> valid, List<@Nullable ItemView> refused) {

    private static final int FAILED_DEPENDENCY = 424;

    /**
     * @param key returns the key of an item as it was sent
     * @param read throws a {@link ProblemException} if an item is not valid
     */
    static <S, T> BatchItems<T> of(List<S> sent, Function<S, @Nullable String> key, Function<S, T> read) {
        var valid = new ArrayList<T>();
        var refused = new ArrayList<@Nullable ItemView>();
        for (var item : sent) {
            try {
                valid.add(read.apply(item));
                refused.add(null);
            } catch (ProblemException e) {
                refused.add(ItemView.refused(wellFormed(key.apply(item)), e.problem(), 0));
            }
        }
        return new BatchItems<>(valid, refused);
    }

    /** The key with a question mark for each unpaired surrogate, which no JSON encoder can write. */
    private static String wellFormed(@Nullable String key) {
        return key == null ? "" : new String(key.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8);
    }

    /** Like {@link #of}, but rejects items with duplicate keys. */
    static <S, T> BatchItems<T> distinct(List<S> sent, Function<S, @Nullable String> key, Function<S, T> read) {
        var seen = new HashSet<@Nullable String>();
        return of(sent, key, item -> {
            var parsed = read.apply(item);
            if (!seen.add(key.apply(item))) {
                throw ProblemException.badRequest("an earlier item of the batch has this key; send each key once");
            }
            return parsed;
        });
    }

    /**
     * Processes the valid items, and returns the results of all items in the order of the request.
     *
     * @param atomic whether nothing is done if any item is refused
     * @param carryOut processes the valid items and returns their results, in their order
     */
    List<ItemView> answer(boolean atomic, Function<T, String> key, Function<List<T>, List<ItemView>> carryOut) {
        boolean isRefused = valid.isEmpty() || (atomic && valid.size() < refused.size());
        return merge(
                isRefused ? valid.stream().map(item -> notDone(key.apply(item))).toList() : carryOut.apply(valid));
    }

    /** Combines the results of the valid items with the refusals of the others, in the order of the request. */
    List<ItemView> merge(List<ItemView> results) {
        var answers = results.iterator();
        return refused.stream()
                .map(item -> item == null ? answers.next() : item)
                .toList();
    }

    /** The result of a valid item in an atomic batch that was refused because of another one. */
    static ItemView notDone(String key) {
        return ItemView.of(key, FAILED_DEPENDENCY, "not-done", 0);
    }
}
