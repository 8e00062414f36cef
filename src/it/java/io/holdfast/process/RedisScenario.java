package io.holdfast.process;

import static io.holdfast.diagnosis.FindingCode.REDIS_REPLICA;
import static io.holdfast.diagnosis.FindingCode.REDIS_UNAVAILABLE;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.diagnosis.FindingCode;
import io.holdfast.testing.RedisServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/** Causes and repairs the faults of a Redis that both a cache and the mirror use. */
final class RedisScenario {

    private static final List<String> SUBJECTS = List.of("redis caches", "redis mirror");

    private RedisScenario() {}

    /** @param tenant has a key with rules */
    static void run(RedisServer redis, Path directory, ClusterUser operator, ClusterUser tenant) throws IOException {
        operator.put("/caches/backed", Map.of("backing", "redis"));
        var writes = new AtomicInteger();
        try (var primary = new RedisServer(directory);
                var _ = new Repeater(
                        () -> operator.put("/caches/backed/entries/key", Map.of("write", writes.incrementAndGet())))) {
            redis.follow(primary);
            awaitFindings(operator, REDIS_REPLICA, "make this Redis a primary again");
            operator.probes().forEach(probe -> probe.report().assertWithout(REDIS_UNAVAILABLE));
            assertThat(tenant.awaitFinding(REDIS_REPLICA, "redis caches", "").summary())
                    .doesNotContain("Reason");
            redis.call(commands -> commands.replicaofNoOne());
            awaitGone(operator, REDIS_REPLICA);
            awaitGone(operator, REDIS_UNAVAILABLE);

            redis.call(commands -> commands.configSet("maxmemory", "1"));
            awaitFindings(operator, REDIS_UNAVAILABLE, "maxmemory");
            redis.call(commands -> commands.configSet("maxmemory", "0"));
            awaitGone(operator, REDIS_UNAVAILABLE);

            redis.kill();
            awaitFindings(operator, REDIS_UNAVAILABLE, "Start Redis");
            redis.start();
            awaitGone(operator, REDIS_UNAVAILABLE);
        }
    }

    private static void awaitFindings(ClusterUser operator, FindingCode code, String remedy) {
        SUBJECTS.forEach(subject -> operator.awaitFinding(code, subject, remedy));
    }

    private static void awaitGone(ClusterUser operator, FindingCode code) {
        SUBJECTS.forEach(subject -> operator.awaitGone(code, subject));
    }
}
