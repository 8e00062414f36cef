package io.holdfast.web.history;

import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.cluster.NodeChannels;
import io.holdfast.cluster.NodeRuntime;
import io.holdfast.cluster.PeerState;
import io.holdfast.concurrent.PeriodicScheduler;
import io.holdfast.concurrent.PeriodicTask;
import io.holdfast.concurrent.PeriodicWork;
import java.util.List;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Wires the history. The leader of the coordination group collects the samples. */
@Configuration(proxyBeanMethods = false)
@EnableConfigurationProperties(HistoryProperties.class)
class HistoryConfiguration {

    @Bean
    SampleHistory sampleHistory(HistoryProperties properties, NodeRuntime runtime) {
        return new SampleHistory(properties.interval(), runtime.clock());
    }

    @Bean
    PeriodicTask historyCollection(
            PeriodicScheduler scheduler,
            NodeChannels channels,
            CoordinationGroup coordinationGroup,
            List<HistorySource> sources,
            SampleHistory history,
            HistoryProperties properties) {
        var messenger = channels.channel(NodeChannels.Channel.HISTORY);
        var collector = new SampleCollector(messenger, sources, history, System::nanoTime);
        messenger.receive(collector::respond);
        return scheduler.selfPaced(PeriodicWork.HISTORY, () -> {
            if (coordinationGroup.leads()) {
                collector.collect(reachableNodes(coordinationGroup));
            }
            return history.isEmpty() ? HistoryProperties.INTERVAL_MIN : properties.interval();
        });
    }

    private static List<String> reachableNodes(CoordinationGroup coordinationGroup) {
        return coordinationGroup.view().currentNodes().stream()
                .filter(node -> node.state() != PeerState.FAILED)
                .map(node -> node.member().node())
                .distinct()
                .toList();
    }
}
