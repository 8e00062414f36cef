package io.holdfast.cache.redis;

import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import io.github.resilience4j.core.IntervalFunction;
import io.holdfast.cache.access.VictimSelection;
import io.holdfast.cache.redis.WriteBackFailure.Kind;
import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.cluster.DataGroups;
import io.holdfast.cluster.RequestOutcomes;
import io.holdfast.concurrent.PeriodicScheduler;
import io.holdfast.concurrent.PeriodicTask;
import io.holdfast.concurrent.PeriodicWork;
import io.holdfast.diagnosis.FindingSource;
import io.holdfast.redis.RedisCalls;
import io.holdfast.runtime.CircuitBreakers;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

@Configuration(proxyBeanMethods = false)
@ConditionalOnProperty(name = "holdfast.cache.redis.enabled", havingValue = "true")
@EnableConfigurationProperties(WriteBackProperties.class)
class WriteBackConfiguration {

    private static final String BREAKER = "redis-cache";
    private static final Duration RETRY_FIRST = Duration.ofMillis(500);
    private static final Duration RETRY_LAST = Duration.ofSeconds(5);
    private static final int CALLS = 4;

    @Bean
    RedisStore cacheRedisStore(RedisCalls calls, CircuitBreakerRegistry breakers, WriteBackProperties properties) {
        return new RedisStore(calls, breakers.circuitBreaker(BREAKER, breaker()), properties);
    }

    static CircuitBreakerConfig breaker() {
        return CircuitBreakers.config()
                .slidingWindowSize(CALLS)
                .minimumNumberOfCalls(CALLS)
                .permittedNumberOfCallsInHalfOpenState(1)
                .waitIntervalFunctionInOpenState(IntervalFunction.ofExponentialBackoff(RETRY_FIRST, 2, RETRY_LAST))
                .build();
    }

    @Bean
    RedisBackingStore cacheBackingStore(
            CoordinationGroup coordinationGroup, RedisStore store, RequestOutcomes outcomes) {
        return new RedisBackingStore(coordinationGroup, store, outcomes);
    }

    @Bean
    WriteBack cacheWriteBack(
            CoordinationGroup coordinationGroup,
            DataGroups groups,
            RedisStore store,
            VictimSelection victimSelection,
            WriteBackProperties properties,
            MeterRegistry meters) {
        return new WriteBack(coordinationGroup, groups, store, victimSelection, properties, meters);
    }

    @Bean
    PeriodicTask cacheWriteBackTask(PeriodicScheduler scheduler, WriteBack writeBack) {
        return scheduler.selfPaced(PeriodicWork.CACHE_WRITE_BACK, writeBack::run);
    }

    @Bean
    FindingSource cacheStoreFindings(
            CoordinationGroup coordinationGroup, WriteBack writeBack, RedisBackingStore backing) {
        return () -> {
            var write = writeBack.writeBackFailure();
            return StoreFindings.of(
                    coordinationGroup.node(), write.kind() == Kind.NONE ? backing.lookupFailure() : write);
        };
    }

    /** Always up: acknowledged changes are in the log, and entries that the cluster has can be read without Redis. */
    @Bean
    HealthIndicator cacheStoreHealthIndicator(RedisStore store, WriteBack writeBack, RedisBackingStore backing) {
        return () -> {
            var health = Health.up()
                    .withDetail("breaker", store.breakerState().name().toLowerCase(Locale.ROOT));
            var write = writeBack.writeBackFailure();
            var lookup = backing.lookupFailure();
            var kind = write.kind() == Kind.NONE ? lookup.kind() : write.kind();
            health.withDetail("state", kind.state).withDetail("replica", kind == Kind.REPLICA);
            if (write.kind() != Kind.NONE) {
                health.withDetail("trouble", kind.text + ": " + write.why());
            } else if (kind != Kind.NONE) {
                health.withDetail("trouble", "Lookups in Redis fail: " + lookup.why());
            }
            return health.build();
        };
    }

    @Bean
    MeterBinder cacheStoreMeters(WriteBack writeBack, RedisBackingStore backing) {
        return meters -> {
            FunctionCounter.builder("holdfast.cache.writeback.rows", writeBack, it -> it.written.sum())
                    .description("Entries and deletions that this node has written back to Redis")
                    .register(meters);
            var count = backing.count();
            Map.of("found", count.found(), "missing", count.missing(), "failed", count.failed())
                    .forEach((result, lookups) -> FunctionCounter.builder(
                                    "holdfast.cache.lookups", lookups, Number::doubleValue)
                            .tag("result", result)
                            .description("Lookups of missing entries in Redis by this node")
                            .register(meters));
        };
    }
}
