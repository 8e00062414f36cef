package io.holdfast.spring;

import static io.holdfast.spring.HoldfastCacheProperties.PREFIX;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;

/** Warns about each cache setting that has no effect on the auto-configured {@link HoldfastCacheManager}. */
record IgnoredCacheSettings(ConfigurableEnvironment environment, ConfigurableListableBeanFactory beans)
        implements SmartInitializingSingleton {

    private static final Logger LOG = LoggerFactory.getLogger(IgnoredCacheSettings.class);
    private static final String PER_CACHE = PREFIX + ".caches";

    /** The properties under {@code spring.cache}, each with the one that replaces it. */
    private static final Map<String, String> REPLACEMENTS = Map.of(
            "redis.time-to-live",
            PREFIX + ".defaults.ttl",
            "redis.cache-null-values",
            PREFIX + ".defaults.cache-null-values",
            "redis.key-prefix",
            "holdfast.client.name-prefix",
            "redis.use-key-prefix",
            "holdfast.client.name-prefix",
            "redis.enable-statistics",
            "management.metrics.enable.cache",
            "caffeine.cache-mode",
            PER_CACHE,
            "caffeine.spec",
            PREFIX + ".defaults.ttl",
            "couchbase.expiration",
            PREFIX + ".defaults.ttl",
            "infinispan.config",
            PER_CACHE);

    private static final Pattern OPTION =
            Pattern.compile("(?i)holdfast[._]client[._]cache[._]((caches|defaults)[._\\[].+)");

    /** Spring's binder splits a cache name at dots and drops other punctuation, unless the name is in brackets. */
    private static final Pattern EFFECTIVE_OPTION =
            Pattern.compile("(?i)(defaults[._]|caches(\\.[\\w-]+\\.|\\.?\\[.+]\\.|_[a-z0-9]+_))"
                    + "(ttl|codec|cache[-_]?null[-_]?values|local[-_]?copies)");

    @Override
    public void afterSingletonsInstantiated() {
        var type = environment.getProperty("spring.cache.type", "");
        if (!type.isEmpty() && !type.equalsIgnoreCase("none")) {
            warn("spring.cache.type", PREFIX + ".enabled");
        }
        REPLACEMENTS.forEach(this::checkProperty);
        if (!beans.containsSingleton(JCacheRegistrar.BEAN)) {
            List.of("jcache.config", "jcache.provider").forEach(name -> checkProperty(name, PER_CACHE));
            checkBean(BootCache.className("JCacheManagerCustomizer"));
        }
        checkBean("org.springframework.data.redis.cache.RedisCacheConfiguration");
        checkBean(BootCache.className("RedisCacheManagerBuilderCustomizer"));
        checkBean(BootCache.className("CacheManagerCustomizer"));
        environment.getPropertySources().stream()
                .flatMap(source -> source instanceof EnumerablePropertySource<?> enumerable
                        ? Stream.of(enumerable.getPropertyNames())
                        : Stream.empty())
                .distinct()
                .forEach(IgnoredCacheSettings::checkOption);
    }

    private void checkProperty(String name, String replacement) {
        if (environment.containsProperty("spring.cache." + name)) {
            warn("spring.cache." + name, replacement);
        }
    }

    private void checkBean(String type) {
        if (BootCache.hasBean(type, beans)) {
            warn("The bean of type " + type, PER_CACHE);
        }
    }

    private static void warn(String setting, String replacement) {
        LOG.warn("{} has no effect on Holdfast's caches; remove it, and use {} instead", setting, replacement);
    }

    private static void checkOption(String property) {
        var option = OPTION.matcher(property);
        if (option.matches() && !EFFECTIVE_OPTION.matcher(option.group(1)).matches()) {
            LOG.warn(
                    "{} does not reach its cache; use the option ttl, cache-null-values, codec or local-copies,"
                            + " and put a name with punctuation in brackets, as in {}[user:roles].ttl",
                    property,
                    PER_CACHE);
        }
    }

    /** Checks a cache on its first use, because the case of its name is unknown at startup. */
    static void checkCase(String cache, Set<String> configured) {
        if (!configured.contains(cache) && configured.stream().anyMatch(cache::equalsIgnoreCase)) {
            LOG.warn(
                    "The options of the cache {} have no effect, because their name differs in case, as it does in an"
                            + " environment variable; set {}[{}] in a file or in SPRING_APPLICATION_JSON",
                    cache,
                    PER_CACHE,
                    cache);
        }
    }
}
