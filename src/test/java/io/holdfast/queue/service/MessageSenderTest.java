package io.holdfast.queue.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.Mockito.mock;

import io.holdfast.core.FeatureBound;
import io.holdfast.core.Request;
import io.holdfast.queue.QueueName;
import io.holdfast.queue.QueueSettings;
import io.holdfast.queue.catalog.QueueCatalogCommand;
import io.holdfast.queue.catalog.QueueCatalogPrimitive;
import io.holdfast.queue.shard.QueuePrimitive;
import io.holdfast.web.LaggingNode;
import io.holdfast.web.ParallelCalls;
import io.holdfast.web.ProblemException;
import io.holdfast.web.ReplicaDataGroups;
import io.holdfast.web.routing.DataGroupMutation;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.springframework.util.unit.DataSize;

class MessageSenderTest {

    @Test
    void oversizedMessageReportsTheCurrentLimitOnALaggingNode() {
        var node = new LaggingNode(List.of(QueueCatalogPrimitive.CATALOG));
        node.applyEverywhere(define(1_000));
        node.applyElsewhere(define(2_000));
        var groups = new ReplicaDataGroups(1, List.of(QueuePrimitive.QUEUES));
        var message =
                new OutgoingMessage(null, null, 0, 0, 0, new Envelope("text/plain", new TreeMap<>(), new byte[3_000]));

        try (var parallelCalls = new ParallelCalls()) {
            var router = new ShardRouter(node.group(), groups, parallelCalls, () -> FeatureBound.CURRENT);
            var sender =
                    new MessageSender(router, new ReceiveWaiters(1), new QueueProperties(DataSize.ofKilobytes(256), 1));

            assertThatThrownBy(() -> sender.send(router.queue("jobs"), message, mock(DataGroupMutation.class)))
                    .isInstanceOfSatisfying(
                            ProblemException.class,
                            e -> assertThat(e.problem().detail()).contains("the 2000 bytes"));
        }
    }

    private static Request define(long bytesMax) {
        var defaults = QueueSettings.DEFAULT;
        var settings = new QueueSettings(
                defaults.shards(),
                defaults.visibilityMillis(),
                defaults.failuresMax(),
                defaults.attemptsMax(),
                defaults.backoffMillis(),
                defaults.backoffMillisMax(),
                defaults.ttlMillis(),
                defaults.expiry(),
                defaults.deduplicationMillis(),
                defaults.messagesMax(),
                bytesMax,
                defaults.inFlightMax(),
                defaults.onFailure(),
                defaults.deadMillis(),
                defaults.deduplicationMode());
        return new Request(
                null,
                0,
                null,
                new QueueCatalogCommand.Define(new QueueName("jobs"), settings, QueueCatalogCommand.ANY_VERSION));
    }
}
