package io.holdfast.bench;

import static io.holdfast.bench.FeatureInput.COPIED_CACHE;
import static io.holdfast.bench.FeatureInput.ENTRY;
import static io.holdfast.bench.FeatureInput.ITEM;
import static io.holdfast.bench.FeatureInput.KEY;
import static io.holdfast.bench.FeatureInput.items;
import static io.holdfast.bench.FeatureInput.keys;
import static io.holdfast.bench.FeatureInput.text;

import io.holdfast.client.Content;
import io.holdfast.client.EntryOptions;
import io.holdfast.client.Holdfast;
import io.holdfast.client.Message;
import io.holdfast.client.MessageQueue;
import io.holdfast.client.QueueSettings;
import io.holdfast.client.SharedCache;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.locks.Lock;

/** The features through the Java client. */
final class JavaFeatures extends LocalDriver {

    private static final Duration WAIT = Duration.ofSeconds(20);

    private final Endpoint node;

    JavaFeatures(Endpoint node) {
        this.node = node;
    }

    @Override
    Operation operation(Feature feature, int size, Cleanup cleanup) {
        var holdfast = cleanup.add(Holdfast.connect(node.url()));
        var name = feature.resource(size);
        var text = text(size);
        var cache = holdfast.cache(name);
        var copies = holdfast.cache(COPIED_CACHE).withLocalCopies();
        var options = EntryOptions.defaults();
        return switch (feature) {
            case LOCK -> concurrently(size, caller -> cycle(holdfast.locks().lock(name + "/" + caller)));
            case CONTENDED -> concurrently(size, _ -> cycle(holdfast.locks().lock(name)));
            case SEMAPHORE ->
                concurrently(size, _ -> holdfast.semaphore(name).acquire(1).close());
            case ELECTION -> () -> holdfast.election(name).campaign(text).close();
            case MEMBERS -> () -> expect(size, holdfast.group(name).members().size());
            case MESSAGE -> {
                var queue = created(holdfast.queue("java-" + name));
                yield () -> {
                    queue.send(Content.text(text));
                    queue.receive(1, WAIT).getFirst().acknowledge();
                };
            }
            case MESSAGES -> {
                var queue = created(holdfast.queue("java-" + name));
                yield () -> sendAndReceive(queue, Collections.nCopies(size, Message.of(Content.text(ITEM))));
            }
            case TOPIC -> () -> holdfast.topic(name).publish(Message.of(Content.text(ENTRY)));
            case SCHEDULES ->
                () -> expect(size, holdfast.queue(name).schedules().size());
            case HIT -> hit(cache, size);
            case COPIED_HIT -> {
                copies.put(KEY, Content.text(text));
                yield hit(copies, size);
            }
            case WRITE -> () -> cache.put(KEY, Content.text(text));
            case COPIED_WRITE -> () -> copies.put(KEY, Content.text(ENTRY));
            case COUNTER -> concurrently(size, _ -> cache.increment(KEY, 1));
            case READ_MANY -> {
                var keys = keys("", size);
                yield () -> expect(size, cache.getAll(keys).size());
            }
            case WRITE_MANY -> {
                var values = items("", size);
                yield () -> cache.putAll(values, options);
            }
            case CLEAR -> {
                var values = items("item.", size);
                yield () -> {
                    cache.putAll(values, options);
                    cache.deletePrefix("item.");
                };
            }
            case LOAD -> () -> cache.get(UUID.randomUUID().toString(), options, () -> Content.text(text));
        };
    }

    private static void cycle(Lock lock) {
        lock.lock();
        try {
            // no work, so that only the lock is timed
        } finally {
            lock.unlock();
        }
    }

    private static Operation hit(SharedCache cache, int size) {
        return () -> expect(size, cache.get(KEY).orElseThrow().value().text().length());
    }

    private static MessageQueue created(MessageQueue queue) {
        queue.createIfMissing(QueueSettings.defaults());
        return queue;
    }

    private static void sendAndReceive(MessageQueue queue, List<Message> messages) throws InterruptedException {
        queue.sendAll(messages);
        var batch = queue.receive(MessageQueue.BATCH_MAX, WAIT);
        for (int received = batch.size(); received < messages.size(); received += batch.size()) {
            batch = queue.acknowledgeAndReceive(batch, MessageQueue.BATCH_MAX, WAIT);
        }
        queue.acknowledge(batch);
    }
}
