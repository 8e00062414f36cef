package io.holdfast.cache.redis;

import io.lettuce.core.ClientOptions;
import io.lettuce.core.TimeoutOptions;
import io.lettuce.core.protocol.RedisCommand;
import java.time.Duration;
import org.springframework.data.redis.connection.lettuce.LettuceClientConfiguration;

/**
 * The timeout of Redis commands in tests. It is long, so that a busy machine does not look like an outage, except while
 * a test expects commands to time out. The handshake of a new connection always has the long timeout.
 */
public final class CommandTimeout extends TimeoutOptions.TimeoutSource {

    private static final Duration LONG = Duration.ofSeconds(30);
    private static final Duration SHORT = Duration.ofMillis(500);

    private volatile Duration current = LONG;

    public LettuceClientConfiguration clientConfiguration() {
        var timeouts = TimeoutOptions.builder().timeoutSource(this).build();
        return LettuceClientConfiguration.builder()
                .commandTimeout(LONG)
                .clientOptions(ClientOptions.builder().timeoutOptions(timeouts).build())
                .build();
    }

    public void shorten() {
        current = SHORT;
    }

    public void restore() {
        current = LONG;
    }

    @Override
    public long getTimeout(RedisCommand<?, ?, ?> command) {
        return current.toMillis();
    }
}
