package io.holdfast.client;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;

/** The items of one call, divided among as many consecutive requests as their count and size require. */
record BatchParts<T>(List<List<T>> parts) {

    /** With Base64 and escapes, a request stays below 1 MiB, which is a common limit of reverse proxies. */
    static final int BYTES_MAX = 512 * 1_024;

    /** @param size the approximate bytes of an item; one that exceeds the limit is sent alone */
    static <T> BatchParts<T> of(Collection<T> items, int countMax, ToIntFunction<T> size) {
        return of(items, countMax, BYTES_MAX, size);
    }

    static <T> BatchParts<T> of(Collection<T> items, int countMax, int bytesMax, ToIntFunction<T> size) {
        var parts = new ArrayList<List<T>>();
        var part = new ArrayList<T>();
        long bytes = 0;
        for (var item : items) {
            int itemBytes = size.applyAsInt(item);
            if (part.isEmpty() || part.size() == countMax || bytes + itemBytes > bytesMax) {
                part = new ArrayList<>();
                parts.add(part);
                bytes = 0;
            }
            part.add(item);
            bytes += itemBytes;
        }
        return new BatchParts<>(parts);
    }

    /**
     * Sends the parts until a request fails as a whole. If that is the first, its exception is thrown unchanged.
     *
     * @throws BatchException with positions among all items
     */
    void send(Consumer<List<T>> sender) {
        int total = parts.stream().mapToInt(List::size).sum();
        var failures = new TreeMap<Integer, HoldfastException>();
        int end = 0;
        for (var part : parts) {
            int begin = end;
            end += part.size();
            try {
                sender.accept(part);
            } catch (BatchException e) {
                e.failures().forEach((index, failure) -> failures.put(begin + index, failure));
            } catch (HoldfastException e) {
                // A node may reject a whole request for its items. The next ones may be valid.
                boolean canContinue = isInvalid(e) && end < total;
                if (begin == 0 && !canContinue) {
                    throw e;
                }
                IntStream.range(begin, end).forEach(index -> failures.put(index, e));
                if (!canContinue) {
                    var unsent = notSent("an earlier request", e);
                    IntStream.range(end, total).forEach(index -> failures.put(index, unsent));
                    break;
                }
            }
        }
        if (!failures.isEmpty()) {
            throw new BatchException(total, failures);
        }
    }

    /** Returns whether a node has rejected an item for its content, so that resending it cannot succeed. */
    static boolean isInvalid(HoldfastException failure) {
        return List.of("bad-request", "body-too-large", "deduplication-id-reused", "subject-unmatched")
                .contains(failure.code());
    }

    static HoldfastException notSent(String failed, HoldfastException cause) {
        return new HoldfastException(
                "not-sent", "the item was not sent because " + failed + " failed: " + cause.getMessage(), cause);
    }
}
