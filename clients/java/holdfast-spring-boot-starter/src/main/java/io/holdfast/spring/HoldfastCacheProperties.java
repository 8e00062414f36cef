package io.holdfast.spring;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;

/**
 * The properties of cached methods.
 *
 * @param enabled whether the results of cached methods are stored in the cluster; by default they are, unless
 *     spring.cache.type names another provider or a distributed one is on the class path
 * @param ttl the time to live of caches that the application creates; existing caches keep theirs; 0 for no expiry
 * @param packages the packages whose classes may be cached, in addition to those of the application
 * @param defaults the options of all caches
 * @param caches the options of individual caches by name, which override the defaults
 */
@ConfigurationProperties(HoldfastCacheProperties.PREFIX)
record HoldfastCacheProperties(
        @Nullable Boolean enabled,
        @DefaultValue("1h") Duration ttl,
        @DefaultValue List<String> packages,
        @DefaultValue Options defaults,
        @DefaultValue Map<String, Options> caches) {

    static final String PREFIX = "holdfast.client.cache";

    HoldfastCacheProperties {
        CacheOptions.checkTtl(ttl);
    }

    /**
     * The options of a cache.
     *
     * @param ttl the time to live of each entry written; 0 for no expiry; by default that of the cache in the cluster
     * @param cacheNullValues whether null results are cached; true by default
     * @param codec the name of a CacheCodec bean that replaces the default codec
     * @param localCopies whether this process keeps coherent copies of the entries that it reads; false by default
     */
    record Options(Duration ttl, Boolean cacheNullValues, String codec, Boolean localCopies) {

        Options {
            if (ttl != null) {
                CacheOptions.checkTtl(ttl);
            }
        }

        private CacheOptions override(CacheOptions inherited, String path, BeanFactory beans) {
            var options = ttl == null ? inherited : inherited.ttl(ttl);
            if (cacheNullValues != null) {
                options = options.cacheNullValues(cacheNullValues);
            }
            if (localCopies != null) {
                options = options.localCopies(localCopies);
            }
            if (codec == null) {
                return options;
            }
            if (beans.containsBean(codec) && beans.getBean(codec) instanceof CacheCodec bean) {
                return options.codec(bean);
            }
            throw new InvalidConfigurationPropertyValueException(
                    PREFIX + path + ".codec", codec, "must be the name of a CacheCodec bean");
        }
    }

    void applyTo(HoldfastCacheManager.Builder builder, BeanFactory beans) {
        var inherited = defaults.override(CacheOptions.defaults(), ".defaults", beans);
        builder.initialTtl(ttl).packages(packages).defaults(inherited);
        caches.forEach((name, options) -> builder.cache(name, options.override(inherited, ".caches." + name, beans)));
    }
}
