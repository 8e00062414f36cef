package io.holdfast.life;

import io.holdfast.client.ClusterUnavailableException;
import io.holdfast.client.Content;
import io.holdfast.client.Holdfast;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.LockOptions;
import io.holdfast.client.Message;
import io.holdfast.client.SharedCache;
import io.holdfast.client.TemporaryQueue;
import io.holdfast.client.Watch;
import io.holdfast.linearizability.EntrySpecification.Read;
import io.holdfast.linearizability.EntrySpecification.Value;
import io.holdfast.linearizability.EntrySpecification.Write;
import io.holdfast.linearizability.EntrySpecification.Written;
import io.holdfast.linearizability.GrantAudit;
import io.holdfast.linearizability.HoldMode;
import io.holdfast.linearizability.QueueAudit;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Implements the operations with the Java client. */
public final class JavaApplication implements Application {

    private static final String LOCK = "ledger";
    private static final Duration HOLD = Duration.ofMillis(300);
    private static final Duration WAIT = Duration.ofSeconds(5);
    private static final String SETTING = "limit";
    private static final int KEYS = 4;

    private final int client;
    private final Audits audits;
    private final Holdfast holdfast;
    private final SharedCache cache;
    private final BlockingQueue<Long> watched = new LinkedBlockingQueue<>();
    private volatile long messageGroup;
    private TemporaryQueue broadcasts;
    private Watch watch;

    public JavaApplication(Connection connection, Audits audits) {
        this.audits = audits;
        client = connection.client();
        holdfast = Holdfast.builder()
                .nodes(connection.urls().toArray(String[]::new))
                .tls(connection.trust())
                .key(connection.key())
                .requestLimit(Duration.ofSeconds(9))
                .build();
        cache = holdfast.cache(CACHE).withLocalCopies();
        messageGroup = nextNumber();
    }

    @Override
    public void useLock() throws InterruptedException {
        var acquired = holdfast.locks().tryAcquire(List.of(LOCK), LockOptions.waiting(Duration.ofSeconds(1)));
        if (acquired.isEmpty()) {
            return;
        }
        try (var hold = acquired.get()) {
            var granted = Map.of(LOCK, new GrantAudit.Part(HoldMode.X, hold.token()));
            if (hold.isHeld()) {
                try (var interval =
                        audits.grants().granted("holder-" + nextNumber(), Map.of(LOCK, HoldMode.X), granted)) {
                    interval.write();
                    Thread.sleep(HOLD);
                }
            }
        }
    }

    @Override
    public void send(String queue) {
        long number = nextNumber();
        var text = Long.toString(number);
        var group = queue + "-" + messageGroup;
        var message = audits.messages().sending(queue + "/" + text, group, Math.toIntExact(number));
        try {
            holdfast.queue(queue).send(Message.of(Content.text(text)).group(group));
            message.acknowledged();
        } catch (HoldfastException e) {
            messageGroup = number; // the message may still arrive, after its successors
            throw e;
        }
    }

    @Override
    public void receive(String queue) throws InterruptedException {
        long begun = System.nanoTime();
        var messages = holdfast.queue(queue).receive(100, Duration.ZERO);
        var times = new QueueAudit.Times(begun, System.nanoTime(), VISIBILITY.toNanos());
        var deliveries = messages.stream()
                .map(message -> Optional.ofNullable(audits.messages()
                        .delivered(
                                queue + "/" + message.body().text(),
                                message.id(),
                                "client-" + client,
                                message.attempt(),
                                times)))
                .toList();
        if (!messages.isEmpty()) {
            deliveries.stream().flatMap(Optional::stream).forEach(delivery -> delivery.settling(System.nanoTime()));
            var stale = holdfast.queue(queue).acknowledge(messages);
            if (stale.isEmpty()) {
                deliveries.stream().flatMap(Optional::stream).forEach(delivery -> delivery.acked(System.nanoTime()));
            }
        }
    }

    @Override
    public void useCache() {
        for (int key = 0; key < KEYS; key++) {
            read("k" + key);
            // The client keeps copies only of entries that it reads several times per change.
            for (int repetition = 0; repetition < 4; repetition++) {
                var unused = cache.get("k" + key);
            }
        }
        var write = new Write("k" + ThreadLocalRandom.current().nextInt(KEYS), nextNumber());
        var invocation = audits.entries().invoke(client, write);
        try {
            cache.put(write.key(), Content.text(Long.toString(write.value())));
            invocation.completed(new Written());
        } catch (ClusterUnavailableException e) {
            invocation.withdrawn();
            throw e;
        }
    }

    private void read(String key) {
        var invocation = audits.entries().invoke(client, new Read(key));
        try {
            invocation.completed(new Value(cache.get(key)
                    .map(entry -> Long.parseLong(entry.value().text()))
                    .orElse(0L)));
        } catch (HoldfastException e) {
            invocation.withdrawn();
            throw e;
        }
    }

    @Override
    public void publish() throws InterruptedException, TimeoutException {
        if (broadcasts == null) {
            broadcasts = holdfast.topic(TOPIC).subscribeTemporarily("order.#");
        }
        var text = Long.toString(nextNumber());
        var copies = SUBSCRIPTIONS.stream()
                .map(queue -> audits.messages().sending(queue + "/" + text, null, 0))
                .toList();
        audits.messages().allOrNone(copies);
        holdfast.topic(TOPIC).publish("order.paid", Content.text(text));
        copies.forEach(QueueAudit.Message::acknowledged);

        var received = broadcasts.receive(100, WAIT);
        broadcasts.acknowledgeAndReceive(received, 1, Duration.ZERO);
        if (received.stream().noneMatch(message -> message.body().text().equals(text))) {
            throw new TimeoutException("the temporary subscription did not get " + text);
        }
    }

    @Override
    public void useWatch() throws InterruptedException, TimeoutException {
        var configuration = holdfast.cache(CONFIGURATION);
        if (watch == null) {
            watch = configuration.watch(
                    SETTING,
                    entries -> entries.values()
                            .forEach(entry ->
                                    watched.add(Long.valueOf(entry.value().text()))));
        }
        long written = nextNumber();
        configuration.put(SETTING, Content.text(Long.toString(written)));
        Long seen;
        do {
            seen = watched.poll(WAIT.toMillis(), TimeUnit.MILLISECONDS);
            if (seen == null) {
                throw new TimeoutException("the watch did not report " + written);
            }
        } while (seen != written);
    }

    private long nextNumber() {
        return audits.sequence().incrementAndGet();
    }

    @Override
    public void close() {
        holdfast.close();
    }
}
