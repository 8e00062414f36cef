package io.holdfast.web.event;

import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.cluster.DataGroups;
import io.holdfast.cluster.LifecycleStep;
import io.holdfast.cluster.NodeChannels;
import io.holdfast.cluster.ShutdownPhases;
import java.util.List;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Wires the event feeds. */
@Configuration(proxyBeanMethods = false)
class EventConfiguration {

    @Bean
    EventReader eventReader(CoordinationGroup coordinationGroup, List<EventMapping> forms) {
        return new EventReader(coordinationGroup, forms);
    }

    @Bean
    DataGroupFeeds dataGroupFeeds(NodeChannels channels, DataGroups groups, EventReader reader) {
        var messenger = channels.channel(NodeChannels.Channel.EVENTS);
        messenger.receive(new FeedSource(groups, reader::form)::respond);
        return new DataGroupFeeds(groups, messenger, FeedCopy.Limits.DEFAULT);
    }

    @Bean
    LifecycleStep feedCopyShutdown(DataGroupFeeds feeds) {
        return new LifecycleStep(ShutdownPhases.LEAD, () -> {}, feeds::stop);
    }
}
