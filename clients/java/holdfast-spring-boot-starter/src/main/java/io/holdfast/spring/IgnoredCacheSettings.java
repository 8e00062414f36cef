package io.holdfast.spring;

import static io.holdfast.spring.HoldfastCacheProperties.PREFIX;

import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.util.Assert;

/**
 * Reports each cache setting that has no effect on the auto-configured {@link HoldfastCacheManager}. One that limits
 * what is cached, or for how long, fails the startup, because callers would get values that it excludes.
 */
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

    /** Matches the settings that fail the startup; a property is followed by its value. */
    private static final Pattern LIMITING = Pattern.compile(
            "time-to-live|expiration|expireAfter|refreshAfter|[.]key-prefix|cache-null-values=false|RedisCache");

    private static final Pattern OPTION =
            Pattern.compile("(?i)holdfast[._]client[._]cache[._]((caches|defaults)[._\\[].+)");

    /** Spring's binder splits a cache name at dots and drops other punctuation, unless the name is in brackets. */
    private static final Pattern EFFECTIVE_OPTION =
            Pattern.compile("(?i)(defaults[._]|caches(\\.[\\w-]+\\.|\\.?\\[.+]\\.|_[a-z0-9]+_))"
                    + "(ttl|codec|cache[-_]?null[-_]?values|local[-_]?copies)");

    @Override
    public void afterSingletonsInstantiated() {
        var type = environment.getProperty("spring.cache.type", "");
        if (!type.equalsIgnoreCase("none")) {
            checkOtherProviders(type);
        }
        environment.getPropertySources().stream()
                .flatMap(source -> source instanceof EnumerablePropertySource<?> enumerable
                        ? Stream.of(enumerable.getPropertyNames())
                        : Stream.empty())
                .distinct()
                .forEach(IgnoredCacheSettings::checkOption);
    }

    private void checkOtherProviders(String type) {
        if (!type.isEmpty()) {
            report("spring.cache.type", type, PREFIX + ".enabled");
        }
        REPLACEMENTS.forEach(this::checkProperty);
        if (!beans.containsSingleton(JCacheRegistrar.BEAN)) {
            List.of("jcache.config", "jcache.provider").forEach(name -> checkProperty(name, PER_CACHE));
            checkBean(BootCache.className("JCacheManagerCustomizer"));
        }
        checkBean("org.springframework.data.redis.cache.RedisCacheConfiguration");
        checkBean(BootCache.className("RedisCacheManagerBuilderCustomizer"));
        checkBean(BootCache.className("CacheManagerCustomizer"));
    }

    private void checkProperty(String name, String replacement) {
        var value = environment.getProperty("spring.cache." + name);
        if (value != null) {
            report("spring.cache." + name, value, replacement);
        }
    }

    private void checkBean(String type) {
        if (BootCache.hasBean(type, beans)) {
            report("The bean of type " + type, "", PER_CACHE);
        }
    }

    private static void report(String setting, String value, String replacement) {
        var text = setting + " has no effect on Holdfast's caches; remove it, and use " + replacement + " instead";
        Assert.state(
                !LIMITING.matcher(setting + "=" + value).find(),
                () -> text + ". To keep the other provider, set " + PREFIX + ".enabled=false");
        LOG.warn(text);
    }

    private static void checkOption(String property) {
        var option = OPTION.matcher(property);
        Assert.state(
                !option.matches() || EFFECTIVE_OPTION.matcher(option.group(1)).matches(),
                () -> property
                        + " does not reach its cache; use the option ttl, cache-null-values, codec or local-copies,"
                        + " and put a name with punctuation in brackets, as in " + PER_CACHE + "[user:roles].ttl");
    }
}
