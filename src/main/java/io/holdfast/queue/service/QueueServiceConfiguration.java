package io.holdfast.queue.service;

import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.concurrent.PeriodicScheduler;
import io.holdfast.concurrent.PeriodicTask;
import io.holdfast.concurrent.PeriodicWork;
import io.holdfast.queue.catalog.QueueCatalogMachine;
import io.holdfast.queue.catalog.QueueCatalogPrimitive;
import io.holdfast.web.MonitoringProperties;
import io.holdfast.web.StateMeters;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.ContextClosedEvent;

@Configuration(proxyBeanMethods = false)
@EnableConfigurationProperties(QueueProperties.class)
class QueueServiceConfiguration {

    @Bean
    ReceiveWaiters receiveWaiters(QueueProperties properties) {
        return new ReceiveWaiters(properties.waitersMax());
    }

    @Bean
    RecentConsumers recentConsumers() {
        return new RecentConsumers(System::nanoTime);
    }

    /** Waiting receives are answered before the server stops accepting requests. */
    @Bean
    ApplicationListener<ContextClosedEvent> closingReceiveWaiters(ReceiveWaiters waiters) {
        return _ -> waiters.close();
    }

    @Bean
    PeriodicTask shardReconciler(
            PeriodicScheduler scheduler, CoordinationGroup coordinationGroup, ShardRouter shardRouter) {
        return scheduler.task(PeriodicWork.SHARD_RECONCILER, new ShardReconciler(coordinationGroup, shardRouter)::tick);
    }

    @Bean
    PeriodicTask queueMeters(
            PeriodicScheduler scheduler,
            CoordinationGroup coordinationGroup,
            ShardRouter shardRouter,
            MeterRegistry meters,
            MonitoringProperties monitoring) {
        var queueMeters = new QueueMeters(coordinationGroup, shardRouter, meters, monitoring.queuesMax());
        return scheduler.task(PeriodicWork.QUEUE_METERS, queueMeters::measure);
    }

    @Bean
    MeterBinder queueCatalogMeters(CoordinationGroup coordinationGroup, ReceiveWaiters waiters) {
        return meters -> {
            new StateMeters(meters, coordinationGroup)
                    .gauge("holdfast.queues", "Queues", QueueCatalogPrimitive.CATALOG, QueueCatalogMachine::count);
            Gauge.builder("holdfast.queue.waiters", waiters, ReceiveWaiters::count)
                    .description("Receives that wait on this node")
                    .register(meters);
        };
    }
}
