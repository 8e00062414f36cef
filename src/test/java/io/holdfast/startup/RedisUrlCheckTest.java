package io.holdfast.startup;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.testing.Concurrent;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.data.redis.autoconfigure.DataRedisAutoConfiguration;
import org.springframework.boot.data.redis.autoconfigure.DataRedisConnectionDetails;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.mock.env.MockEnvironment;

@Concurrent
class RedisUrlCheckTest {

    @ParameterizedTest
    @CsvSource({
        "redis://127.0.0.1:1, password, true",
        "redis://:other@127.0.0.1:1, password, true",
        "redis://:other@127.0.0.1:1, username, true",
        "redis://:given@127.0.0.1:1, password, false",
        "redis://given@127.0.0.1:1, password, false",
        "redis://given:other@127.0.0.1:1, username, false"
    })
    void aCredentialIsReportedExactlyIfSpringIgnoresIt(String url, String name, boolean ignored) {
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(DataRedisAutoConfiguration.class))
                .withPropertyValues("spring.data.redis.url=" + url, "spring.data.redis." + name + "=given")
                .run(context -> {
                    var used = context.getBean(DataRedisConnectionDetails.class);
                    var findings = new PropertyCheck(KnownProperties.load()).check(context.getEnvironment());

                    assertThat("given".equals(name.equals("password") ? used.getPassword() : used.getUsername()))
                            .isNotEqualTo(ignored);
                    assertThat(findings.errors())
                            .filteredOn(error -> error.startsWith("spring.data.redis." + name))
                            .hasSize(ignored ? 1 : 0)
                            .noneMatch(error -> error.contains("given"));
                });
    }

    @ParameterizedTest
    @ValueSource(strings = {"redis://:secret^1@127.0.0.1:1", "valkey://:secret@127.0.0.1:1"})
    void invalidUrlIsRefusedWithoutShowingItsPassword(String url) {
        assertThat(RedisUrlCheck.errors(new MockEnvironment().withProperty("spring.data.redis.url", url)))
                .singleElement()
                .asString()
                .startsWith("spring.data.redis.url must")
                .doesNotContain("secret");
    }

    @ParameterizedTest
    @CsvSource({"nodes, true, 1", "nodes[0], true, 1", "nodes, false, 0", "max-redirects, true, 0"})
    void redisClusterIsReportedOnlyIfCachesUseIt(String setting, String backsCaches, int warnings) {
        var environment = new MockEnvironment()
                .withProperty("spring.data.redis.cluster." + setting, "127.0.0.1:1")
                .withProperty("holdfast.cache.redis.enabled", backsCaches);

        var findings = new PropertyCheck(KnownProperties.load()).check(environment);

        assertThat(findings.errors()).isEmpty();
        assertThat(findings.warnings())
                .hasSize(warnings)
                .allMatch(warning -> warning.contains("Redis Cluster cannot back a cache"));
    }
}
