package io.holdfast.queue.web;

import io.holdfast.queue.QueueLimits;
import io.holdfast.queue.catalog.QueueCatalogPrimitive;
import io.holdfast.queue.service.QueueProblems;
import io.holdfast.queue.service.ScheduleProblems;
import io.holdfast.queue.shard.QueuePrimitive;
import io.holdfast.queue.web.MessageResponses.BatchView;
import io.holdfast.queue.web.MessageResponses.MessagePageView;
import io.holdfast.queue.web.MessageResponses.MessageView;
import io.holdfast.queue.web.MessageResponses.ReceiptView;
import io.holdfast.queue.web.MessageResponses.ReceivedPageView;
import io.holdfast.queue.web.MessageResponses.SentView;
import io.holdfast.queue.web.MessageResponses.SettledView;
import io.holdfast.queue.web.MessageResponses.StateView;
import io.holdfast.queue.web.MirrorResponses.MirrorView;
import io.holdfast.queue.web.QueueListController.QueuePageView;
import io.holdfast.queue.web.QueueResponses.DeletedView;
import io.holdfast.queue.web.QueueResponses.QueueView;
import io.holdfast.queue.web.QueueStatsResponses.GroupPageView;
import io.holdfast.queue.web.QueueStatsResponses.PauseView;
import io.holdfast.queue.web.QueueStatsResponses.PurgedView;
import io.holdfast.queue.web.QueueStatsResponses.RedriveStartedView;
import io.holdfast.queue.web.QueueStatsResponses.RedriveStatusView;
import io.holdfast.queue.web.QueueStatsResponses.StatsView;
import io.holdfast.queue.web.TopicResponses.PublicationView;
import io.holdfast.queue.web.TopicResponses.PublishBatchView;
import io.holdfast.queue.web.TopicResponses.TopicPageView;
import io.holdfast.web.Api;
import io.holdfast.web.openapi.ApiDocs;
import io.holdfast.web.openapi.OperationDocs;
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

    /** The operations on queues, their messages and their mirror in the OpenAPI document. */
    @Bean
    ApiDocs queueDocs() {
        return ApiDocs.of(
                QueueProblems.class,
                OperationDocs.of("defineQueue", QueueView.class).common(),
                OperationDocs.of("patchQueue", QueueView.class),
                OperationDocs.of("sendMessage", SentView.class).common(),
                OperationDocs.of("receiveMessages", ReceivedPageView.class).common(),
                OperationDocs.of("acknowledgeMessage").common(),
                OperationDocs.of("sendMessages", BatchView.class),
                OperationDocs.of("settleMessages", SettledView.class),
                OperationDocs.of("publishMessage", PublicationView.class),
                OperationDocs.of("publishMessages", PublishBatchView.class),
                OperationDocs.of("listTopics", TopicPageView.class),
                OperationDocs.of("getQueue", QueueView.class),
                OperationDocs.of("listQueues", QueuePageView.class),
                OperationDocs.of("deleteQueue", DeletedView.class).removes(),
                OperationDocs.of("extendMessage", ReceiptView.class),
                OperationDocs.of("failMessage", ReceiptView.class),
                OperationDocs.of("releaseMessage", ReceiptView.class),
                OperationDocs.of("buryMessage", ReceiptView.class).removes(),
                OperationDocs.of("getQueueStats", StatsView.class),
                OperationDocs.of("listQueueGroups", GroupPageView.class),
                OperationDocs.of("listQueueConsumers", ConsumerController.ConsumerPageView.class),
                OperationDocs.of("peekMessages", MessagePageView.class),
                OperationDocs.of("getMessage", MessageView.class),
                OperationDocs.of("cancelMessage", StateView.class).removes(),
                OperationDocs.of("rescheduleMessage", StateView.class),
                OperationDocs.of("purgeQueue", PurgedView.class).removes(),
                OperationDocs.of("pauseQueue", PauseView.class),
                OperationDocs.of("resumeQueue", PauseView.class),
                OperationDocs.of("redriveQueue", RedriveStartedView.class),
                OperationDocs.of("getRedrive", RedriveStatusView.class),
                OperationDocs.of("cancelRedrive", RedriveStatusView.class).removes(),
                OperationDocs.of("getMirror", MirrorView.class).needsNoMajority(),
                OperationDocs.of("restoreMirror", MirrorView.class).unfenced(),
                OperationDocs.of("discardMirror", MirrorView.class).unfenced().removes());
    }

    @Bean
    ApiDocs scheduleDocs() {
        return ApiDocs.of(
                ScheduleProblems.class,
                OperationDocs.of("defineSchedule", ScheduleView.class).common(),
                OperationDocs.of("getSchedule", ScheduleView.class),
                OperationDocs.of("listSchedules", ScheduleController.SchedulePageView.class),
                OperationDocs.of("listAllSchedules", ScheduleController.SchedulePageView.class),
                OperationDocs.of("pauseSchedule", ScheduleView.class),
                OperationDocs.of("resumeSchedule", ScheduleView.class),
                OperationDocs.of("runSchedule", ScheduleController.ScheduleRunView.class),
                OperationDocs.of("deleteSchedule", ScheduleController.DeletedScheduleView.class)
                        .removes());
    }
}
