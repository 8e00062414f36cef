package io.holdfast.caching;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;

import com.github.benmanes.caffeine.cache.CacheLoader;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.CaffeineSpec;
import io.holdfast.spring.HoldfastAutoConfiguration;
import io.holdfast.spring.HoldfastCacheAutoConfiguration;
import io.holdfast.spring.HoldfastCacheManager;
import io.holdfast.web.SharedNode;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import javax.cache.Caching;
import javax.cache.configuration.Configuration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.cache.autoconfigure.CacheAutoConfiguration;
import org.springframework.boot.cache.autoconfigure.CacheManagerCustomizer;
import org.springframework.boot.cache.autoconfigure.CacheProperties;
import org.springframework.boot.cache.autoconfigure.JCacheManagerCustomizer;
import org.springframework.boot.context.properties.bind.DataObjectPropertyName;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.core.io.ClassPathResource;

/** Tests that Spring Boot's cache settings are obeyed, or refused if they set a limit. */
@Timeout(300)
@Isolated("uses the JVM's JCache manager")
class CacheSettingsTest {

    @EnableCaching
    static class Application {}

    record SecondLevelCache(javax.cache.CacheManager manager) {}

    private static final String PROVIDER = "com.github.benmanes.caffeine.jcache.spi.CaffeineCachingProvider";

    private final ApplicationContextRunner byDefault = new ApplicationContextRunner()
            .withConfiguration(
                    AutoConfigurations.of(HoldfastAutoConfiguration.class, HoldfastCacheAutoConfiguration.class))
            .withUserConfiguration(Application.class)
            .withPropertyValues(
                    "holdfast.client.nodes=" + SharedNode.get().addresses()[0], "holdfast.client.request-limit=1m");
    private final ApplicationContextRunner withoutBootCache =
            byDefault.withPropertyValues("holdfast.client.cache.enabled=true");
    private final ApplicationContextRunner application =
            withoutBootCache.withConfiguration(AutoConfigurations.of(CacheAutoConfiguration.class));

    CacheSettingsTest() throws IOException {}

    /** Returns the properties of Boot's providers, so that one that Boot adds fails the test. */
    static Stream<String> providerProperties() {
        return Stream.of(CacheProperties.class.getDeclaredFields())
                .filter(provider -> provider.getType().isMemberClass())
                .flatMap(provider -> Stream.of(provider.getType().getDeclaredFields())
                        .map(Field::getName)
                        .map(name -> provider.getName() + "." + DataObjectPropertyName.toDashedForm(name)));
    }

    @ParameterizedTest
    @MethodSource("providerProperties")
    @ValueSource(strings = "type")
    void propertyOfAnotherProviderFailsTheStartupIfItSetsALimit(String name) {
        boolean isLimiting = List.of("redis.time-to-live", "redis.key-prefix", "couchbase.expiration")
                .contains(name);
        application.withPropertyValues("spring.cache." + name + "=redis").run(context -> {
            if (isLimiting) {
                assertThat(context)
                        .getFailure()
                        .hasMessageContainingAll("spring.cache." + name + " has no effect", "use holdfast.client");
            } else {
                assertThat(context).hasNotFailed();
            }
        });
    }

    @ParameterizedTest
    @MethodSource("providerProperties")
    void providerThatAPropertyConfiguresIsKept(String name) {
        assertProviderIsKept(runner -> runner.withPropertyValues("spring.cache." + name + "=value"));
    }

    @ParameterizedTest
    @ValueSource(
            classes = {
                Caffeine.class, CaffeineSpec.class, CacheLoader.class, CacheManagerCustomizer.class,
                JCacheManagerCustomizer.class, javax.cache.CacheManager.class, Configuration.class, Cache.class
            })
    <T> void providerThatABeanConfiguresIsKept(Class<T> type) {
        assertProviderIsKept(runner -> runner.withBean(type, () -> mock(type)));
    }

    @Test
    void statisticsAloneDoNotKeepCaffeine() {
        byDefault
                .withPropertyValues("spring.cache.cache-names=vets", "spring.cache.caffeine.spec=recordStats")
                .run(context -> assertThat(context).hasSingleBean(HoldfastCacheManager.class));
    }

    private void assertProviderIsKept(UnaryOperator<ApplicationContextRunner> configuration) {
        // Without Boot's cache support, the context lacks a cache manager if Holdfast provides none.
        byDefault.run(context -> assertThat(context).hasSingleBean(HoldfastCacheManager.class));
        byDefault
                .with(configuration)
                .run(context -> assertThat(context).getFailure().hasMessageContaining("no CacheResolver specified"));
    }

    @Test
    void expiryOfCaffeineFailsTheStartup() {
        application
                .withPropertyValues("spring.cache.caffeine.spec=maximumSize=9,expireAfterWrite=1m")
                .run(context ->
                        assertThat(context).getFailure().hasMessageContainingAll("defaults.ttl", "enabled=false"));
    }

    @Test
    void typeNoneDisablesCachingButKeepsTheCacheManager() {
        for (var runner : List.of(application, withoutBootCache)) {
            runner.withPropertyValues("spring.cache.type=NONE", "spring.cache.caffeine.spec=expireAfterWrite=1m")
                    .run(context -> {
                        assertThat(context).hasSingleBean(CacheManager.class);
                        var cache = context.getBean(HoldfastCacheManager.class).getCache("disabled");
                        cache.put("tea", 3);
                        assertThat(cache.get("tea")).isNull();
                    });
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"cache-names=prices,rates", "cache-names[0]=prices"})
    void namedCachesAreListedBeforeTheirFirstUse(String names) {
        application.run(context ->
                context.getBean(CacheManager.class).getCache("prices").put("tea", 3));
        application.withPropertyValues("spring.cache." + names).run(context -> {
            var manager = context.getBean(CacheManager.class);
            manager.getCacheNames().forEach(name -> manager.getCache(name).invalidate());
            assertThat(manager.getCache("prices").get("tea")).isNull();
            assertThat(manager.getCacheNames()).doesNotHaveDuplicates();
        });
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "caches.user:roles.ttl",
                "caches.user.roles.ttl",
                "caches.users.time-to-live",
                "defaults.time-to-live"
            })
    void optionThatDoesNotReachItsCacheFailsTheStartup(String option) {
        withProperties(Map.of("holdfast.client.cache." + option, "1s"))
                .run(context -> assertThat(context).getFailure().hasMessageContainingAll(option, "brackets"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"user:roles", "user.roles", "user_Roles-2"})
    void optionWithTheNameInBracketsReachesItsCache(String name) {
        var option = "holdfast.client.cache.caches[" + name + "].cache-null-values";
        assertNullIsNotCached(withProperties(Map.of(option, "false")), name);
    }

    @Test
    void optionWithAPlainNameReachesItsCache() {
        var option = "holdfast.client.cache.caches.user_Roles-2.cacheNullValues";
        assertNullIsNotCached(withProperties(Map.of(option, "false")), "user_Roles-2");
        var variable = "HOLDFAST_CLIENT_CACHE_CACHES_USERS_CACHE_NULL_VALUES";
        assertNullIsNotCached(withVariables(Map.of(variable, "false")), "users");
    }

    @Test
    void environmentVariableReachesItsCacheOrFailsTheStartup() {
        assertNullIsNotCached(
                withVariables(Map.of("HOLDFAST_CLIENT_CACHE_CACHES_USERSBYLOGIN_CACHENULLVALUES", "false")),
                "usersByLogin");
        Map.of(
                        "SPRING_CACHE_REDIS_TIME_TO_LIVE",
                        "defaults.ttl",
                        "HOLDFAST_CLIENT_CACHE_CACHES_USER_ROLES_TTL",
                        "USER_ROLES_TTL")
                .forEach((variable, reason) -> withVariables(Map.of(variable, "1s"))
                        .run(context -> assertThat(context).getFailure().hasMessageContaining(reason)));
    }

    @Test
    void injectedJCacheManagerHasBootsSettingsWhileSpringsCachesUseHoldfast(@TempDir Path directory)
            throws IOException {
        var config = Files.writeString(directory.resolve("regions.conf"), "caffeine.jcache.region {}");
        var manager = new AtomicReference<javax.cache.CacheManager>();
        withMock(JCacheManagerCustomizer.class)
                .withPropertyValues(
                        "spring.cache.jcache.config=" + config.toUri(), "spring.cache.jcache.provider=" + PROVIDER)
                .withBean(SecondLevelCache.class)
                .run(context -> {
                    assertThat(context).getBean(CacheManager.class).isInstanceOf(HoldfastCacheManager.class);
                    manager.set(context.getBean(SecondLevelCache.class).manager());
                    assertThat(manager.get().getCache("region")).isNotNull();
                });
        assertThat(manager.get().isClosed()).isTrue();
    }

    /** The contexts of a test suite share the JVM's JCache manager. */
    @Test
    void twoContextsWithCacheNamesCanInjectTheJCacheManager() {
        var runner =
                application.withPropertyValues("spring.cache.cache-names=users").withBean(SecondLevelCache.class);
        runner.run(first -> runner.run(second -> assertThat(second).hasNotFailed()));
    }

    @Test
    void jCacheManagerExistsWhileCachingIsDisabled() {
        application
                .withPropertyValues("spring.cache.type=none")
                .withBean(SecondLevelCache.class)
                .run(context -> assertThat(context).hasSingleBean(javax.cache.CacheManager.class));
    }

    @Test
    void jCacheManagerIsNotAddedBesideTheApplicationsOrWithoutAProvider() {
        application
                .withBean(
                        "own",
                        javax.cache.CacheManager.class,
                        () -> Caching.getCachingProvider().getCacheManager())
                .run(context -> assertThat(context)
                        .getBeanNames(javax.cache.CacheManager.class)
                        .containsExactly("own"));
        var withoutProvider =
                new FilteredClassLoader(new ClassPathResource("META-INF/services/javax.cache.spi.CachingProvider"));
        application
                .withClassLoader(withoutProvider)
                .run(context -> assertThat(context).doesNotHaveBean(javax.cache.CacheManager.class));
    }

    private void assertNullIsNotCached(ApplicationContextRunner runner, String name) {
        runner.run(context -> {
            var cache = context.getBean(CacheManager.class).getCache(name);
            cache.put("nobody", null);
            assertThat(cache.get("nobody")).isNull();
        });
    }

    private <T> ApplicationContextRunner withMock(Class<T> type) {
        return application.withBean(type, () -> mock(type));
    }

    /** Unlike {@code withPropertyValues}, this does not split a name at a colon. */
    private ApplicationContextRunner withProperties(Map<String, Object> properties) {
        return withSource(new MapPropertySource("file", properties));
    }

    private ApplicationContextRunner withVariables(Map<String, Object> variables) {
        var name = "test-" + StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
        return withSource(new SystemEnvironmentPropertySource(name, variables));
    }

    private ApplicationContextRunner withSource(PropertySource<?> source) {
        return application.withInitializer(
                context -> context.getEnvironment().getPropertySources().addFirst(source));
    }
}
