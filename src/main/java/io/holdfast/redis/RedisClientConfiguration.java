package io.holdfast.redis;

import io.netty.util.HashedWheelTimer;
import io.netty.util.Timer;
import org.springframework.boot.data.redis.autoconfigure.ClientResourcesBuilderCustomizer;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.data.redis.connection.RedisConnectionFactory;

/** Configures the Redis client that the caches and the mirror share. */
@Configuration(proxyBeanMethods = false)
class RedisClientConfiguration {

    @Bean
    RedisCalls redisCalls(RedisConnectionFactory factory) {
        return new RedisCalls(factory);
    }

    /** Starts on first use. The default timer ticks ten times a second, even without Redis. */
    @Bean(destroyMethod = "stop")
    Timer redisTimer() {
        return new HashedWheelTimer(
                Thread.ofPlatform().daemon().name("redis-timer").factory());
    }

    @Bean
    ClientResourcesBuilderCustomizer redisTimerCustomizer(Timer redisTimer) {
        return resources -> resources.timer(redisTimer);
    }
}
