package io.holdfast.redis;

import io.netty.util.HashedWheelTimer;
import io.netty.util.Timer;
import org.springframework.boot.data.redis.autoconfigure.ClientResourcesBuilderCustomizer;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Gives the Redis client a timer that starts on first use. The default one ticks ten times a second, even without Redis. */
@Configuration(proxyBeanMethods = false)
class RedisTimerConfiguration {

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
