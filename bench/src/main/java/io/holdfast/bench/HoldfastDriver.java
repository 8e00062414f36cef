package io.holdfast.bench;

import io.holdfast.client.CacheSettings;
import io.holdfast.client.Content;
import io.holdfast.client.EntryOptions;
import io.holdfast.client.Holdfast;
import io.holdfast.client.HoldfastLock;
import io.holdfast.client.Message;
import io.holdfast.client.MessageQueue;
import io.holdfast.client.Prefetcher;
import io.holdfast.client.QueueSettings;
import io.holdfast.client.ReceivedMessage;
import io.holdfast.client.SharedCache;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;

/** Holdfast through one instance of its Java client, with the leader listed last. */
final class HoldfastDriver implements Driver {

    private static final String CONTENT_TYPE = "application/octet-stream";
    private static final int FILL_BATCH = 100;
    private static final Duration WAIT = Duration.ofMillis(QueueClient.WAIT_MILLIS);

    private final Endpoint node;
    private final Holdfast client;

    /** Knows one node. A client with several chooses the node of its caches at random, which spreads a fleet unevenly. */
    private final Holdfast cacheClient;

    private final Map<String, Prefetcher> prefetchers = new HashMap<>();

    HoldfastDriver(Settings settings) throws IOException {
        var leader = HoldfastServer.leader(settings.nodes());
        node = settings.nodes().getFirst();
        client = connect(Endpoint.withLast(leader, settings.nodes()));
        cacheClient = connect(List.of(settings.node(leader)));
    }

    private static Holdfast connect(List<Endpoint> nodes) {
        return Holdfast.builder()
                .nodes(nodes.stream().map(Endpoint::url).toArray(String[]::new))
                .build();
    }

    @Override
    public Mutex mutex(String name, int thread) {
        return new Lock(client.locks().lock(name));
    }

    @Override
    public Cache cache(boolean copies, int thread) {
        return copies
                ? new Entries(
                        cacheClient.cache("bench-copies").withLocalCopies(),
                        CacheSettings.defaults().clientCopies(true))
                : new Entries(cacheClient.cache("bench-plain"), CacheSettings.defaults());
    }

    @Override
    public QueueClient queue(String name, int batch) {
        return new Messages(client.queue(name), batch);
    }

    /** The consumers of an instance share one prefetcher, like the threads of a listener. */
    @Override
    public QueueClient prefetchingQueue(String name, int prefetch) {
        var queue = client.queue(name);
        return new PrefetchedMessages(queue, prefetchers.computeIfAbsent(name, _ -> queue.prefetch(prefetch)));
    }

    @Override
    public void close() {
        client.close();
        cacheClient.close();
    }

    private record Lock(HoldfastLock lock) implements Mutex {

        @Override
        public long acquire() {
            lock.lock();
            return lock.token();
        }

        @Override
        public void release() {
            lock.unlock();
        }
    }

    private record Entries(SharedCache cache, CacheSettings settings) implements Cache {

        @Override
        public void fill(List<String> keys, byte[] value) {
            cache.define(settings);
            var content = new Content(CONTENT_TYPE, value);
            keys.stream()
                    .gather(Gatherers.windowFixed(FILL_BATCH))
                    .map(batch -> batch.stream().collect(Collectors.toMap(key -> key, _ -> content)))
                    .forEach(batch -> cache.putAll(batch, EntryOptions.defaults()));
        }

        @Override
        public Entry get(String key) throws IOException {
            var entry = cache.getReadOnly(key).orElseThrow(() -> new IOException(key + " is missing"));
            return new Entry(entry.value().remaining(), entry.version());
        }

        @Override
        public long put(String key, byte[] value) {
            return cache.put(key, new Content(CONTENT_TYPE, value));
        }
    }

    private class Messages implements QueueClient {

        private final MessageQueue queue;
        private final int batch;
        private List<ReceivedMessage> held = List.of();

        Messages(MessageQueue queue, int batch) {
            this.queue = queue;
            this.batch = batch;
        }

        @Override
        public void create() {
            queue.define(QueueSettings.defaults());
        }

        /** Uses plain HTTP, because the client cannot delete queues. */
        @Override
        public void delete() throws IOException {
            Http.delete(node, "/api/v1/queues/" + queue.name());
        }

        @Override
        public void subscribe(String topic) {
            queue.define(QueueSettings.defaults().topic(topic).match(topic + ".#"));
        }

        @Override
        public void publish(String topic, long stampNanos) {
            client.topic(topic).publish(topic + ".created", body(stampNanos));
        }

        private static Content body(long stampNanos) {
            return new Content(CONTENT_TYPE, MessageBody.of(stampNanos).getBytes(StandardCharsets.US_ASCII));
        }

        @Override
        public void send(long stampNanos) {
            var body = body(stampNanos);
            if (batch == 1) {
                queue.send(body);
            } else {
                queue.sendAll(Collections.nCopies(batch, Message.of(body)));
            }
        }

        @Override
        public List<Long> next(boolean more) throws IOException {
            if (!more) {
                queue.acknowledge(held);
                return List.of();
            }
            try {
                held = acknowledgeAndReceive(held);
            } catch (InterruptedException e) {
                throw new InterruptedIOException("interrupted while receiving");
            }
            var stamps = new ArrayList<Long>(held.size());
            for (var message : held) {
                if (message.attempt() > 1) {
                    throw new IOException("message " + message.id() + " was redelivered");
                }
                stamps.add(MessageBody.stampOf(message.body().bytes()));
            }
            return stamps;
        }

        List<ReceivedMessage> acknowledgeAndReceive(List<ReceivedMessage> done) throws InterruptedException {
            return queue.acknowledgeAndReceive(done, batch, WAIT);
        }

        @Override
        public void close() {}
    }

    private final class PrefetchedMessages extends Messages {

        private final Prefetcher prefetcher;

        PrefetchedMessages(MessageQueue queue, Prefetcher prefetcher) {
            super(queue, 1);
            this.prefetcher = prefetcher;
        }

        @Override
        List<ReceivedMessage> acknowledgeAndReceive(List<ReceivedMessage> done) throws InterruptedException {
            done.forEach(prefetcher::acknowledge);
            return prefetcher.receive(WAIT);
        }

        @Override
        public void close() {
            prefetchers.values().remove(prefetcher);
            prefetcher.close();
        }
    }
}
