package io.holdfast.queue.web;

import io.holdfast.queue.QueueLimits;
import io.holdfast.queue.catalog.QueueCatalogPrimitive;
import io.holdfast.queue.shard.QueuePrimitive;
import io.holdfast.web.Api;
import io.holdfast.web.routing.AnyNodeCollection;
import java.util.Map;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

@Configuration(proxyBeanMethods = false)
class QueueWebConfiguration {

    /** Size limit of a batch request, with room for JSON and base64 around the payloads. */
    private static final int BATCH_BYTES_MAX = 3 << 20;

    /** Leaves 10 KB for each reason, which is truncated after it was read. */
    private static final int SETTLE_BYTES_MAX = 1 << 20;

    @Bean
    QueueCatalogPrimitive queueCatalogPrimitive() {
        return QueueCatalogPrimitive.CATALOG;
    }

    @Bean
    QueuePrimitive queuePrimitive() {
        return QueuePrimitive.QUEUES;
    }

    /** Any node answers requests for paths below a queue. */
    @Bean
    AnyNodeCollection queuePaths() {
        return new AnyNodeCollection(
                Api.V1 + "/queues",
                Map.of(
                        "messages",
                        QueueLimits.PAYLOAD_BYTES_MAX,
                        "messages/batch",
                        BATCH_BYTES_MAX,
                        "settle",
                        SETTLE_BYTES_MAX));
    }

    @Bean
    AnyNodeCollection topicPaths() {
        return new AnyNodeCollection(
                Api.V1 + "/topics",
                Map.of("messages", QueueLimits.PAYLOAD_BYTES_MAX, "messages/batch", BATCH_BYTES_MAX));
    }
}
