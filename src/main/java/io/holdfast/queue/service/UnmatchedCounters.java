package io.holdfast.queue.service;

import io.holdfast.queue.TopicName;
import io.holdfast.web.NamedGauges;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts the messages that were published through this node and matched no subscription, by topic. */
final class UnmatchedCounters {

    /** Further topics share one counter. */
    private static final int TOPICS_MAX = 1_000;

    private static final Logger LOG = LoggerFactory.getLogger(UnmatchedCounters.class);

    private final MeterRegistry meters;
    private final Map<String, Counter> counters = new ConcurrentHashMap<>();

    UnmatchedCounters(MeterRegistry meters) {
        this.meters = meters;
    }

    /** Adding 0 registers the counter, so that monitoring sees its first increase. */
    void add(TopicName topic, long messages) {
        boolean hasOwn = counters.size() < TOPICS_MAX || counters.containsKey(topic.value());
        var counter = counters.computeIfAbsent(hasOwn ? topic.value() : NamedGauges.OTHERS, this::register);
        if (messages > 0 && counter.count() == 0) {
            LOG.info("a message matched no subscription; holdfast.topic.unmatched counts further ones topic={}", topic);
        }
        counter.increment((double) messages);
    }

    private Counter register(String topic) {
        return Counter.builder("holdfast.topic.unmatched")
                .description("Messages published through this node that matched no subscription")
                .tag("topic", topic)
                .register(meters);
    }
}
