package io.holdfast.session;

import io.holdfast.core.IdempotencyKey;
import io.holdfast.core.RowCodec;
import io.holdfast.session.IdempotencyTable.Answered;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ObjLongConsumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Stored results in insertion order, with a hash index by key. They are kept encoded, in pages of arrays: as objects,
 * they would be most of what the garbage collector has to copy and trace, and it would pause a busy node for tens of
 * milliseconds every second.
 *
 * <p>Results are numbered from 0. Each links to the one before it in its hash bucket. A link to a result that was
 * removed ends the chain, so a removal need not touch the index.
 */
final class AnswerQueue {

    private static final int PAGE_ANSWERS = 256;
    private static final int BUCKETS_MIN = 64;
    private static final long NONE = -1;

    /** Per-result overhead in a page, in addition to the encoded bytes. */
    private static final int COLUMN_BYTES = 3 * Long.BYTES + 4 * Integer.BYTES + 1;

    /** The heap size of one principal's results. */
    private static final class Share {
        private final String principal;
        private long bytes;

        private Share(String principal) {
            this.principal = principal;
        }
    }

    /** A page of consecutive results, stored by column. Only the hash links are mutable. */
    private static final class Page {
        private final long[] hashes = new long[PAGE_ANSWERS];
        private final long[] links = new long[PAGE_ANSWERS];
        private final long[] atMillis = new long[PAGE_ANSWERS];
        private final int[] keyChars = new int[PAGE_ANSWERS];
        private final int[] parts = new int[PAGE_ANSWERS];
        private final Share[] shares = new Share[PAGE_ANSWERS];
        private final boolean[] revised = new boolean[PAGE_ANSWERS];
        /** The start offset of each result, followed by the end offset of the last one. */
        private final int[] offsets = new int[PAGE_ANSWERS + 1];

        private byte[] bytes;

        private Page(int expectedBytes) {
            bytes = new byte[expectedBytes];
        }

        private void write(int slot, byte[] answer) {
            int end = offsets[slot] + answer.length;
            if (end > bytes.length) {
                bytes = Arrays.copyOf(bytes, end + end / 2);
            }
            System.arraycopy(answer, 0, bytes, offsets[slot], answer.length);
            offsets[slot + 1] = end;
            if (slot == PAGE_ANSWERS - 1 && end < bytes.length - bytes.length / 4) {
                bytes = Arrays.copyOf(bytes, end);
            }
        }
    }

    /** A snapshot of a page's encoded results. */
    private record Contents(int[] offsets, byte[] bytes) {

        private Answered decode(int slot, RowCodec codec) {
            return codec.decodeRecord(Answered.class, Arrays.copyOfRange(bytes, offsets[slot], offsets[slot + 1]));
        }
    }

    private final RowCodec codec;
    private final List<Page> pages = new ArrayList<>();
    private final Map<String, Share> shares = new LinkedHashMap<>();

    /** The number of the newest result in each bucket; there are never more results than buckets. */
    private long[] buckets = emptyBuckets(BUCKETS_MIN);

    private long first;
    private long next;
    private long keyChars;
    private long parts;
    private long heapBytes;
    private long revised;

    AnswerQueue(RowCodec codec) {
        this.codec = codec;
    }

    @Nullable
    Answered find(IdempotencyKey key) {
        return find(key, hash(key));
    }

    private @Nullable Answered find(IdempotencyKey key, long hash) {
        for (long number = buckets[bucket(hash)]; number >= first; number = page(number).links[slot(number)]) {
            var page = page(number);
            if (page.hashes[slot(number)] == hash) {
                var answered = contents(page).decode(slot(number), codec);
                if (answered.key().equals(key)) {
                    return answered;
                }
            }
        }
        return null;
    }

    /** @param answered the stored result to append; its key must not already be queued */
    void addLast(Answered answered) {
        var key = answered.key();
        long hash = hash(key);
        if (find(key, hash) != null) {
            throw new IllegalStateException("answered twice: " + key);
        }
        var encoded = codec.encodeRecord(answered);
        if (size() == buckets.length) {
            rehash(2 * buckets.length);
        }
        int slot = slot(next);
        if (slot == 0) {
            int lastBytes = pages.isEmpty() ? 0 : pages.getLast().offsets[PAGE_ANSWERS];
            pages.add(new Page(lastBytes + lastBytes / 16));
        }
        var page = pages.getLast();
        page.write(slot, encoded);
        page.hashes[slot] = hash;
        page.atMillis[slot] = answered.atMillis();
        page.keyChars[slot] = key.principal().length() + key.key().length();
        page.parts[slot] = answered.result().parts();
        page.shares[slot] = shares.computeIfAbsent(key.principal(), Share::new);
        page.revised[slot] = answered.revised();
        count(page, slot, 1);
        index(next++);
    }

    /** The queue must not be empty. */
    void removeFirst() {
        count(pages.getFirst(), slot(first), -1);
        if (slot(++first) == 0) {
            pages.removeFirst();
        }
        if (buckets.length > BUCKETS_MIN && size() < buckets.length / 8) {
            rehash(buckets.length / 2);
        }
    }

    private void rehash(int bucketCount) {
        buckets = emptyBuckets(bucketCount);
        LongStream.range(first, next).forEach(this::index);
    }

    private void count(Page page, int slot, long sign) {
        keyChars += sign * page.keyChars[slot];
        parts += sign * page.parts[slot];
        revised += page.revised[slot] ? sign : 0;
        int encoded = page.offsets[slot + 1] - page.offsets[slot];
        long bytes = sign * (encoded + encoded / 16 + COLUMN_BYTES + Long.BYTES);
        heapBytes += bytes;
        var share = page.shares[slot];
        share.bytes += bytes;
        if (share.bytes == 0) {
            shares.remove(share.principal);
        }
    }

    private void index(long number) {
        var page = page(number);
        int bucket = bucket(page.hashes[slot(number)]);
        page.links[slot(number)] = buckets[bucket];
        buckets[bucket] = number;
    }

    /**
     * The stored results, oldest first. They are decoded when they are read, which may be later and on another thread.
     */
    Iterable<Answered> snapshot() {
        var contents = pages.stream().map(AnswerQueue::contents).toList();
        long from = slot(first);
        long to = from + size();
        return () -> LongStream.range(from, to)
                .mapToObj(n -> contents.get((int) (n / PAGE_ANSWERS)).decode(slot(n), codec))
                .iterator();
    }

    int size() {
        return (int) (next - first);
    }

    /** When the oldest result was stored; the queue must not be empty. */
    long firstMillis() {
        return pages.getFirst().atMillis[slot(first)];
    }

    /** Whether any of the results is that of a revised request. */
    boolean hasRevised() {
        return revised > 0;
    }

    /** Passes each principal with its part of {@link #heapBytes}. */
    void forEachPrincipal(ObjLongConsumer<String> action) {
        shares.values().forEach(share -> action.accept(share.principal, share.bytes));
    }

    /** The total length of all principals and keys. */
    long keyChars() {
        return keyChars;
    }

    /** The total number of elements in all results. */
    long parts() {
        return parts;
    }

    /** The estimated heap size. It depends only on the stored results, so it is the same on every replica. */
    long heapBytes() {
        return heapBytes;
    }

    private Page page(long number) {
        return pages.get((int) (number / PAGE_ANSWERS - first / PAGE_ANSWERS));
    }

    private static int slot(long number) {
        return (int) (number % PAGE_ANSWERS);
    }

    private static Contents contents(Page page) {
        return new Contents(page.offsets, page.bytes);
    }

    private int bucket(long hash) {
        return (int) (hash >>> Integer.SIZE) & (buckets.length - 1);
    }

    private static long[] emptyBuckets(int count) {
        var buckets = new long[count];
        Arrays.fill(buckets, NONE);
        return buckets;
    }

    /** Avoids {@link String#hashCode}: colliding keys are easy to construct, and each would have to be decoded. */
    private static long hash(IdempotencyKey key) {
        return hash(hash(key.principal().length(), key.principal()), key.key());
    }

    private static long hash(long seed, String text) {
        long hash = seed;
        for (int i = 0; i < text.length(); i++) {
            hash = (Long.rotateLeft(hash, 23) ^ text.charAt(i)) * 0x9E3779B97F4A7C15L;
        }
        return hash;
    }
}
