package io.holdfast.spring;

import io.holdfast.client.HoldfastException;
import io.holdfast.client.Prefetcher;
import io.holdfast.client.ReceivedMessage;
import io.holdfast.client.TemporaryQueue;
import io.holdfast.client.Topic;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The temporary queue that the workers of a listener share. The last worker to end deletes it. */
final class TemporarySubscription implements ListenerSource.Direct {

    private static final Logger LOG = LoggerFactory.getLogger(TemporarySubscription.class);

    private final Topic topic;
    private final String[] patterns;
    private final Runnable onGap;
    private int workers;
    private @Nullable TemporaryQueue queue;

    /** Subscribes at once if possible, so that the listener gets everything that is published after its start. */
    TemporarySubscription(Topic topic, String[] patterns, int workers, Runnable onGap, StartupDeadline deadline) {
        this.topic = topic;
        this.patterns = patterns;
        this.onGap = onGap;
        this.workers = workers;
        deadline.attempt(() -> queue = subscribe());
    }

    private TemporaryQueue subscribe() {
        var created = topic.subscribeTemporarily(patterns);
        created.onGap(onGap);
        return created;
    }

    private synchronized TemporaryQueue queue() {
        if (queue == null) {
            queue = subscribe();
            onGap.run();
        }
        return queue;
    }

    @Override
    public String name() {
        return topic.name() + ".tmp";
    }

    @Override
    public List<ReceivedMessage> acknowledgeAndReceive(List<ReceivedMessage> done, int max, Duration wait)
            throws InterruptedException {
        return queue().acknowledgeAndReceive(done, max, wait);
    }

    @Override
    public Prefetcher prefetch(int messages, int batch) {
        return queue().prefetch(messages, batch);
    }

    /** Tries every message, because one that is left out would be kept hidden for ever. */
    @Override
    public List<ReceivedMessage> acknowledge(List<ReceivedMessage> messages) {
        for (var message : messages) {
            try {
                message.acknowledge();
            } catch (HoldfastException e) {
                LOG.warn("Could not acknowledge {}: {}", message, e.getMessage());
            }
        }
        return List.of();
    }

    @Override
    public synchronized void leave() {
        if (--workers == 0 && queue != null) {
            queue.close();
        }
    }
}
