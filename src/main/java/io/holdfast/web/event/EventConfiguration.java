package io.holdfast.web.event;

import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.cluster.DataGroups;
import io.holdfast.cluster.FeatureLevel;
import io.holdfast.cluster.LifecycleStep;
import io.holdfast.cluster.NodeChannels;
import io.holdfast.cluster.ShutdownPhases;
import java.util.List;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Wires the event feeds. */
@Configuration(proxyBeanMethods = false)
class EventConfiguration {

    @Bean
    EventReader eventReader(CoordinationGroup coordinationGroup, List<EventMapping> forms) {
        return new EventReader(coordinationGroup, forms);
    }

    /** @param channels missing if the web layer runs without a cluster */
    @Bean
    DataGroupFeeds dataGroupFeeds(
            ObjectProvider<NodeChannels> channels, DataGroups groups, FeatureLevel featureLevel, EventReader reader) {
        var available = channels.getIfAvailable();
        var messenger = available == null ? null : available.channel(NodeChannels.Channel.EVENTS);
        if (messenger != null) {
            messenger.receive(new FeedSource(groups, reader::form)::respond);
        }
        return new DataGroupFeeds(groups, messenger, featureLevel, FeedCopy.Limits.DEFAULT);
    }

    @Bean
    LifecycleStep feedCopyShutdown(DataGroupFeeds feeds) {
        return new LifecycleStep(ShutdownPhases.LEAD, () -> {}, feeds::stop);
    }
}
