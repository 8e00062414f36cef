package io.holdfast.queue.redis;

import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import io.github.resilience4j.core.IntervalFunction;
import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.cluster.DataGroups;
import io.holdfast.cluster.FeatureLevel;
import io.holdfast.cluster.NodeRuntime;
import io.holdfast.cluster.QueueMirrorControl;
import io.holdfast.concurrent.PeriodicScheduler;
import io.holdfast.concurrent.PeriodicTask;
import io.holdfast.concurrent.PeriodicWork;
import io.holdfast.diagnosis.FindingSource;
import io.holdfast.redis.RedisCalls;
import io.holdfast.runtime.CircuitBreakers;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.time.Duration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import tools.jackson.databind.json.JsonMapper;

@Configuration(proxyBeanMethods = false)
@ConditionalOnProperty(name = "holdfast.mirror.queues", havingValue = "true")
@EnableConfigurationProperties(MirrorProperties.class)
class MirrorConfiguration {

    private static final String BREAKER = "redis-mirror";
    private static final Duration RETRY_FIRST = Duration.ofSeconds(1);
    private static final Duration RETRY_LAST = Duration.ofSeconds(15);
    private static final int CALLS = 4;

    @Bean
    MirrorStore mirrorStore(RedisCalls calls, CircuitBreakerRegistry breakers, MirrorProperties properties) {
        var config = CircuitBreakers.config()
                // An open breaker would also stop the removals that free memory, and hide that Redis is a replica.
                .ignoreException(failure -> MirrorStore.isOutOfMemory(failure) || RedisCalls.isFromReplica(failure))
                .slidingWindowSize(CALLS)
                .minimumNumberOfCalls(CALLS)
                .permittedNumberOfCallsInHalfOpenState(1)
                .waitIntervalFunctionInOpenState(IntervalFunction.ofExponentialBackoff(RETRY_FIRST, 2, RETRY_LAST))
                .build();
        return new MirrorStore(calls, breakers.circuitBreaker(BREAKER, config), new MirrorKeys(properties.prefix()));
    }

    @Bean
    MirrorWorker queueMirror(
            FeatureLevel featureLevel,
            CoordinationGroup coordinationGroup,
            DataGroups groups,
            MirrorStore store,
            JsonMapper mapper,
            MirrorProperties properties,
            NodeRuntime runtime) {
        var clock = runtime.clock();
        var mirror = new QueueMirror(coordinationGroup, groups, store, mapper, clock);
        return new MirrorWorker(
                coordinationGroup,
                store,
                mirror,
                () -> new QueueRestore(coordinationGroup, groups, store, mirror.queues(), clock, featureLevel),
                properties);
    }

    @Bean
    PeriodicTask queueMirrorTask(PeriodicScheduler scheduler, MirrorWorker worker) {
        return scheduler.selfPaced(PeriodicWork.QUEUE_MIRROR, worker::run);
    }

    @Bean
    FindingSource mirrorFindings(CoordinationGroup coordinationGroup, MirrorWorker worker) {
        return () -> MirrorFindings.of(coordinationGroup.node(), worker.view());
    }

    /** Always up, because no guarantee of a node depends on the mirror. */
    @Bean
    HealthIndicator mirrorHealthIndicator(QueueMirrorControl queueMirrorControl) {
        return () -> {
            var view = queueMirrorControl.view();
            return Health.up()
                    .withDetail("state", view.state())
                    .withDetail("cluster", view.cluster())
                    .withDetail("replica", view.replica())
                    .build();
        };
    }

    @Bean
    MeterBinder mirrorMeters(QueueMirrorControl queueMirrorControl) {
        return meters -> {
            FunctionCounter.builder(
                            "holdfast.mirror.added",
                            queueMirrorControl,
                            it -> it.view().added())
                    .description("Messages that this node has written to the mirror")
                    .register(meters);
            FunctionCounter.builder(
                            "holdfast.mirror.removed",
                            queueMirrorControl,
                            it -> it.view().removed())
                    .description("Messages that this node has removed from the mirror")
                    .register(meters);
            Gauge.builder(
                            "holdfast.mirror.keeping",
                            queueMirrorControl,
                            it -> it.view().state() == QueueMirrorControl.State.KEEPING ? 1 : 0)
                    .description("Whether this cluster's queues are being mirrored")
                    .register(meters);
        };
    }
}
