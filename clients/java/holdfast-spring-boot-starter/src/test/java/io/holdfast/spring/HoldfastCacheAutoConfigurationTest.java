package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.Holdfast;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.cache.autoconfigure.CacheAutoConfiguration;
import org.springframework.boot.cache.autoconfigure.RedisCacheManagerBuilderCustomizer;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.core.OverridingClassLoader;
import org.springframework.data.redis.cache.RedisCacheConfiguration;

class HoldfastCacheAutoConfigurationTest {

    @EnableCaching
    static class Caching {}

    record Price(long cents) {}

    static class TextCodec implements CacheCodec {
        @Override
        public byte[] encode(Object value) {
            return value.toString().getBytes(StandardCharsets.UTF_8);
        }

        @Override
        public Object decode(byte[] bytes) {
            return new String(bytes, StandardCharsets.UTF_8);
        }
    }

    private final SingleEntryNode server = new SingleEntryNode();
    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    HoldfastAutoConfiguration.class,
                    HoldfastCacheAutoConfiguration.class,
                    CacheAutoConfiguration.class))
            .withUserConfiguration(Caching.class)
            .withPropertyValues(
                    "holdfast.client.nodes=" + server.node.address(), "holdfast.client.name-prefix=billing-");

    HoldfastCacheAutoConfigurationTest() throws IOException {}

    @AfterEach
    void stop() {
        server.node.close();
    }

    private ApplicationContextRunner enabled(String... properties) {
        return application
                .withPropertyValues("holdfast.client.cache.enabled=true")
                .withPropertyValues(Stream.of(properties)
                        .map("holdfast.client.cache."::concat)
                        .toArray(String[]::new));
    }

    private static Cache users(BeanFactory context) {
        return context.getBean(CacheManager.class).getCache("users");
    }

    @Test
    void backsOffBesideRedisOrTheApplicationsCacheManager() {
        application.run(context -> assertThat(context).hasSingleBean(ConcurrentMapCacheManager.class));
        enabled()
                .withBean("own", CacheManager.class, ConcurrentMapCacheManager::new)
                .run(context ->
                        assertThat(context).hasSingleBean(CacheManager.class).hasBean("own"));
    }

    @Test
    void replacesOnlyLocalCachesByDefault() {
        var local = application.withClassLoader(new FilteredClassLoader("org.springframework.data.redis"));
        local.run(context -> assertThat(context).hasSingleBean(HoldfastCacheManager.class));
        for (var choice : List.of("spring.cache.type=simple", "holdfast.client.cache.enabled=false")) {
            local.withPropertyValues(choice)
                    .run(context -> assertThat(context).hasSingleBean(ConcurrentMapCacheManager.class));
        }
    }

    @Test
    void beansThatConfigureRedisCachesFailTheStartup() {
        assertStartupFails(
                enabled().withBean(RedisCacheConfiguration.class, RedisCacheConfiguration::defaultCacheConfig),
                "RedisCacheConfiguration has no effect");
        assertStartupFails(
                enabled().withBean(RedisCacheManagerBuilderCustomizer.class, () -> builder -> {}),
                "RedisCacheManagerBuilderCustomizer has no effect");
    }

    @Test
    void newCacheHasATtlOfOneHourAndMeters() {
        var meters = new SimpleMeterRegistry();
        enabled().withBean(MeterRegistry.class, () -> meters).run(context -> {
            users(context).get("ann");
            users(context).put("ann", "Ann");
            assertThat(server.node.calls("PUT " + SingleEntryNode.CACHE).get(0).text())
                    .contains("3600000ms");
            assertThat(meters.get("cache.gets")
                            .tags("cache", "users", "result", "miss")
                            .functionCounter()
                            .count())
                    .isEqualTo(1);
            assertThat(meters.get("cache.gets")
                            .tag("result", "hit")
                            .functionCounter()
                            .count())
                    .isZero();
            assertThat(meters.get("cache.puts").functionCounter().count()).isEqualTo(1);
        });
    }

    @Test
    void optionsOfACacheOverrideAndInheritTheDefaults() {
        enabled("defaults.ttl=1s", "defaults.cache-null-values=false", "caches.users.ttl=90s")
                .run(context -> {
                    users(context).put("ann", "Ann");
                    assertThat(server.node.calls).anyMatch(call -> call.target().endsWith("/ann?ttl=90000ms"));
                    users(context).put("ann", null);
                    assertThat(users(context).<String>get("ann", () -> null)).isNull();
                    assertThat(server.stored).hasNullValue();
                });
    }

    @Test
    void ttlOfZeroMeansNoExpiry() {
        enabled("defaults.ttl=0").run(context -> users(context).put("ann", "Ann"));
        assertThat(server.node.calls).anyMatch(call -> call.target().endsWith("/ann?ttl=0ms"));
    }

    @Test
    void customCodecIgnoresOtherFormatsAndCachesOnlyValuesThatItRestores() {
        enabled().run(context -> users(context).put("ann", "Ann"));
        enabled("caches.users.codec=text").withBean("text", TextCodec.class).run(context -> {
            assertThat(users(context).get("ann")).isNull();
            users(context).put("ann", "Bob");
            assertThat(users(context).get("ann", String.class)).isEqualTo("Bob");
            assertThat(server.stored.get()).asString().endsWith("\nBob");
            users(context).put("ann", List.of(5));
            assertThat(server.stored).hasNullValue();
        });
    }

    @Test
    void valuesAreInstancesOfTheRestartedApplicationsClasses() {
        var restartLoader = new OverridingClassLoader(getClass().getClassLoader()) {
            @Override
            protected boolean isEligibleForOverriding(String name) {
                return name.equals(Price.class.getName());
            }
        };
        for (var loader : List.of(getClass().getClassLoader(), restartLoader)) {
            enabled("packages=io.holdfast.spring").withClassLoader(loader).run(context -> {
                users(context).putIfAbsent("ann", new Price(5));
                var hit = (Cache.ValueWrapper) users(context).retrieve("ann").join();
                assertThat(hit.get().getClass().getClassLoader()).isSameAs(loader);
            });
        }
    }

    @Test
    void startupFailsIfTheConfigurationCannotWork() {
        assertStartupFails(enabled("caches.users.codec=missing"), "holdfast.client.cache.caches.users.codec");
        assertStartupFails(enabled("caches.users.ttl=-1s"), "at least 1ms");
        Supplier<Holdfast> client = () -> Holdfast.connect(server.node.address());
        assertStartupFails(
                enabled().withBean("first", Holdfast.class, client).withBean("second", Holdfast.class, client),
                "found 2");
    }

    private static void assertStartupFails(ApplicationContextRunner runner, String reason) {
        runner.run(context -> assertThat(context).getFailure().hasStackTraceContaining(reason));
    }
}
