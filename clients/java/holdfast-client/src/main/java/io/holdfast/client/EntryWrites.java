package io.holdfast.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * Writes or deletes the entries of one cache in shared requests. The result of a call is the new version, 0 for a
 * deletion, or empty if its condition has failed.
 */
final class EntryWrites implements Coalescer.Operation<EntryWrites.Write, OptionalLong> {

    private static final int ITEMS_MAX = 256;

    /** A larger value gains nothing from sharing a request, and grows by a third in Base64. */
    private static final int SHARED_BYTES_MAX = 32 << 10;

    /** A precondition, as a header and as a member of a batch item. */
    record Condition(String header, String member, String value) {

        static final Condition NO_ENTRY = new Condition("If-None-Match", "ifNoneMatch", "*");

        static Condition version(long version) {
            return new Condition("If-Match", "ifMatch", "\"" + Long.toUnsignedString(version) + "\"");
        }
    }

    /**
     * @param value null to delete the entry
     * @param condition null if there is none
     */
    record Write(String key, Content value, EntryOptions options, Condition condition) {

        int bytes() {
            return 3 * key.length() + (value == null ? 0 : value.bytes().length + options.tagBytes());
        }

        Map<String, Object> toBatchItem() {
            var item = value == null ? new LinkedHashMap<String, Object>() : options.members();
            item.put("key", key);
            if (value != null) {
                item.putAll(Map.of("value", value.base64(), "valueEncoding", "base64", "contentType", value.type()));
            }
            if (condition != null) {
                item.put(condition.member(), condition.value());
            }
            return item;
        }
    }

    private final CacheRequests requests;
    private final String batchOperation;
    private final Coalescer<Write, OptionalLong> coalescer;

    /** @param batchOperation {@code batch-put} or {@code batch-delete}, which all writes must match */
    EntryWrites(CacheRequests requests, BackgroundTasks background, String batchOperation) {
        this.requests = requests;
        this.batchOperation = batchOperation;
        coalescer = new Coalescer<>(this, background);
    }

    OptionalLong write(Write write) {
        boolean isShared = CacheRequests.isPlain(write.key()) && write.bytes() <= SHARED_BYTES_MAX;
        return Wait.uninterruptibly(() -> isShared ? coalescer.call(write, Wait.NONE) : sendAlone(write, Wait.NONE));
    }

    @Override
    public OptionalLong sendAlone(Write write, Wait wait) throws InterruptedException {
        var request = write.value() == null
                ? Request.delete(requests.path(write.key()))
                : requests.put(write.key(), write.value(), write.options());
        if (write.condition() != null) {
            request.header(write.condition().header(), write.condition().value())
                    .accepting(412);
        }
        var reply = requests.send(write.key(), request, wait);
        return reply.status() == 412
                ? OptionalLong.empty()
                : OptionalLong.of(write.value() == null ? 0 : CacheRequests.version(reply));
    }

    /** An item that is refused has had no effect. Its caller sends it alone, and so gets the usual retries and errors. */
    @Override
    public void sendTogether(List<Coalescer.Call<Write, OptionalLong>> calls) throws InterruptedException {
        var keys = new HashSet<String>();
        var distinct = new ArrayList<Coalescer.Call<Write, OptionalLong>>();
        for (var call : calls) {
            if (keys.add(call.item.key())) {
                distinct.add(call);
            } else {
                call.returnToCaller(); // a batch may name each key only once
            }
        }
        var items = distinct.stream().map(call -> call.item.toBatchItem()).toList();
        var request = Request.post(requests.path(batchOperation), Map.of("items", items));
        List<JsonObject> results;
        try {
            results = requests.send(distinct.get(0).item.key(), request, Wait.of(Duration.ZERO))
                    .json()
                    .objects("items");
        } catch (HoldfastException e) {
            if (e.status() == 400 || e.status() == 413) {
                return;
            }
            throw e;
        }
        for (int index = 0; index < distinct.size(); index++) {
            var result = results.get(index);
            if (Batch.status(result) == 412) {
                distinct.get(index).complete(OptionalLong.empty());
            } else if (Batch.status(result) < 400) {
                distinct.get(index).complete(OptionalLong.of(result.token("version")));
            }
        }
    }

    @Override
    public Coalescer.Admission<Write> newBatch() {
        return new Coalescer.Admission<>() {
            private int items;
            private int bytes;

            @Override
            public boolean tryAdd(Write write) {
                bytes += write.bytes();
                return ++items <= ITEMS_MAX && bytes <= BatchParts.BYTES_MAX;
            }
        };
    }
}
