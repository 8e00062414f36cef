package io.holdfast.spring;

import static io.holdfast.spring.HoldfastCacheProperties.PREFIX;

import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.util.Assert;

/**
 * Fails the startup if a setting that limits what is cached, or for how long, has no effect on the auto-configured {@link
 * HoldfastCacheManager}, because callers would get values that it excludes.
 */
record IgnoredCacheSettings(ConfigurableEnvironment environment, ConfigurableListableBeanFactory beans)
        implements SmartInitializingSingleton {

    private static final String PER_CACHE = PREFIX + ".caches";

    /** The properties under {@code spring.cache}, each with the one that replaces it. */
    private static final Map<String, String> REPLACEMENTS = Map.of(
            "redis.time-to-live",
            PREFIX + ".defaults.ttl",
            "redis.cache-null-values",
            PREFIX + ".defaults.cache-null-values",
            "redis.key-prefix",
            "holdfast.client.name-prefix",
            "caffeine.spec",
            PREFIX + ".defaults.ttl",
            "couchbase.expiration",
            PREFIX + ".defaults.ttl");

    /** Matches a property, followed by its value, if that sets a limit. */
    private static final Pattern LIMITING =
            Pattern.compile("time-to-live|expiration|expireAfter|refreshAfter|[.]key-prefix|cache-null-values=false");

    private static final Pattern OPTION =
            Pattern.compile("(?i)holdfast[._]client[._]cache[._]((caches|defaults)[._\\[].+)");

    /** Spring's binder splits a cache name at dots and drops other punctuation, unless the name is in brackets. */
    private static final Pattern EFFECTIVE_OPTION =
            Pattern.compile("(?i)(defaults[._]|caches(\\.[\\w-]+\\.|\\.?\\[.+]\\.|_[a-z0-9]+_))"
                    + "(ttl|codec|cache[-_]?null[-_]?values|local[-_]?copies)");

    @Override
    public void afterSingletonsInstantiated() {
        if (!"none".equalsIgnoreCase(environment.getProperty("spring.cache.type"))) {
            REPLACEMENTS.forEach(this::checkProperty);
            checkBean("org.springframework.data.redis.cache.RedisCacheConfiguration");
            checkBean(BootCache.className("RedisCacheManagerBuilderCustomizer"));
        }
        environment.getPropertySources().stream()
                .flatMap(source -> source instanceof EnumerablePropertySource<?> enumerable
                        ? Stream.of(enumerable.getPropertyNames())
                        : Stream.empty())
                .distinct()
                .forEach(IgnoredCacheSettings::checkOption);
    }

    private void checkProperty(String name, String replacement) {
        var value = environment.getProperty("spring.cache." + name);
        if (value != null && LIMITING.matcher(name + "=" + value).find()) {
            throw refusal("spring.cache." + name, replacement);
        }
    }

    private void checkBean(String type) {
        if (BootCache.hasBean(type, beans)) {
            throw refusal("The bean of type " + type, PER_CACHE);
        }
    }

    private static IllegalStateException refusal(String setting, String replacement) {
        return new IllegalStateException(setting + " has no effect on Holdfast's caches; remove it, and use "
                + replacement + " instead. To keep the other provider, set " + PREFIX + ".enabled=false");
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
