package io.holdfast.queue.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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
import java.util.List;
import org.junit.jupiter.api.Test;

class ShardRouterTest {

    private static final QueueName JOBS = new QueueName("jobs");

    @Test
    void deletedQueueIsNotFoundOnALaggingNode() {
        var node = new LaggingNode(List.of(QueueCatalogPrimitive.CATALOG));
        node.applyEverywhere(new Request(
                null,
                0,
                null,
                new QueueCatalogCommand.Define(JOBS, QueueSettings.DEFAULT, QueueCatalogCommand.ANY_VERSION)));
        node.applyElsewhere(
                new Request(null, 0, null, new QueueCatalogCommand.Delete(JOBS, QueueCatalogCommand.ANY_VERSION)));
        try (var parallelCalls = new ParallelCalls()) {
            var router = new ShardRouter(
                    node.group(),
                    new ReplicaDataGroups(1, List.of(QueuePrimitive.QUEUES)),
                    parallelCalls,
                    () -> FeatureBound.CURRENT);

            assertThat(router.queue("jobs").queue()).isEqualTo(JOBS);
            assertThatThrownBy(() -> router.existing("jobs")).isInstanceOf(ProblemException.class);
        }
    }
}
