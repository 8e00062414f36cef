package io.holdfast.spring;

import io.holdfast.client.Holdfast;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.BeanFactoryAware;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.support.NoOpCache;
import org.springframework.util.ClassUtils;

/**
 * A {@link CacheManager} whose caches are stored in the cluster. A hit equals the value that was put; a value that cannot be
 * restored is not cached. Changes in a transaction take effect after its commit. The result of a
 * cached method is not stored if its key has changed during the call. With {@code @Cacheable(sync = true)}, one caller in the
 * cluster loads a missing value.
 *
 * <p>Caches are created on first use. This class is thread-safe.
 */
public final class HoldfastCacheManager
        implements CacheManager, BeanFactoryAware, SmartInitializingSingleton, DisposableBean {

    private final Map<String, HoldfastCache> caches = new ConcurrentHashMap<>();
    private final List<String> declaredNames;
    private final boolean isDisabled;
    private final Holdfast holdfast;
    private final String namePrefix;
    private final Duration initialTtl;
    private final CacheOptions defaults;
    private final Map<String, CacheOptions> options;
    private final CacheCodec defaultCodec;
    private final CacheExecutors executors;
    private final Consumer<HoldfastCache> listener;
    private BeanFactory beanFactory;

    /**
     * Creates a cache manager with default options.
     *
     * @param prefix the prefix of the cache names in the cluster
     * @param ttl the time to live of caches that this manager creates, or null for the cluster's default
     * @param packages the packages, including subpackages, whose classes may be cached
     * @see #builder
     */
    public HoldfastCacheManager(Holdfast holdfast, String prefix, Duration ttl, Collection<String> packages) {
        this(builder(holdfast).namePrefix(prefix).initialTtl(ttl).packages(packages));
    }

    private HoldfastCacheManager(Builder builder) {
        declaredNames = List.copyOf(builder.cacheNames);
        isDisabled = builder.isDisabled;
        holdfast = builder.holdfast;
        namePrefix = builder.namePrefix;
        initialTtl = builder.initialTtl;
        defaults = builder.defaults;
        options = Map.copyOf(builder.options);
        defaultCodec = new DefaultCacheCodec(builder.packages, builder.classLoader);
        executors = new CacheExecutors(builder.classLoader);
        listener = builder.listener;
    }

    /** Returns a builder for a cache manager that uses the given client. */
    public static Builder builder(Holdfast holdfast) {
        return new Builder(holdfast);
    }

    @Override
    public Cache getCache(String name) {
        var cache = isDisabled ? new NoOpCache(name) : caches.get(name);
        if (cache != null) {
            return cache;
        }
        var created = create(name);
        if (caches.putIfAbsent(name, created) == null) {
            listener.accept(created); // may create beans, so it must not run under the map's lock
        }
        return caches.get(name);
    }

    private HoldfastCache create(String name) {
        // The name of an environment variable has no case.
        var similar = options.keySet().stream().filter(name::equalsIgnoreCase).findFirst();
        var chosen = options.getOrDefault(name, similar.map(options::get).orElse(defaults));
        var format = new CacheEntryFormat(
                name, Objects.requireNonNullElse(chosen.codec, defaultCodec), chosen.cacheNullValues);
        var store =
                new CacheStore(holdfast.cache(namePrefix + name), format, initialTtl, chosen, holdfast.requestLimit());
        return new HoldfastCache(name, store, executors);
    }

    /** Returns the {@linkplain Builder#cacheNames declared names}, and those of the caches returned so far. */
    @Override
    public Collection<String> getCacheNames() {
        return Stream.concat(declaredNames.stream(), caches.keySet().stream()).collect(Collectors.toUnmodifiableSet());
    }

    @Override
    public void setBeanFactory(BeanFactory beanFactory) {
        this.beanFactory = beanFactory;
    }

    /** Makes cached methods store their results conditionally, and treat an entry of another type as a miss. */
    @Override
    public void afterSingletonsInstantiated() {
        if (beanFactory instanceof ConfigurableBeanFactory beans) {
            CacheableResolver.install(beans);
        }
    }

    /** Waits up to five seconds for background writes and stops this manager's threads. The client stays open. */
    @Override
    public void destroy() {
        executors.shutDownAfter(CompletableFuture.allOf(
                caches.values().stream().map(cache -> cache.writes.pending()).toArray(CompletableFuture<?>[]::new)));
    }

    /** A builder of {@link HoldfastCacheManager} instances. */
    public static final class Builder {

        private final Holdfast holdfast;
        private final List<String> packages = new ArrayList<>();
        private final List<String> cacheNames = new ArrayList<>();
        private final Map<String, CacheOptions> options = new HashMap<>();
        private String namePrefix = "";
        private Duration initialTtl = Duration.ofHours(1);
        private boolean isDisabled;
        private CacheOptions defaults = CacheOptions.defaults();
        private ClassLoader classLoader = ClassUtils.getDefaultClassLoader();
        private Consumer<HoldfastCache> listener = cache -> {};

        private Builder(Holdfast holdfast) {
            this.holdfast = Objects.requireNonNull(holdfast, "holdfast");
        }

        /** Sets the prefix of the cache names in the cluster. By default there is none. */
        public Builder namePrefix(String prefix) {
            namePrefix = Objects.requireNonNull(prefix, "prefix");
            return this;
        }

        /**
         * Sets the time to live of caches that the manager creates. Existing caches keep theirs. The default is one hour.
         *
         * @param ttl the time to live, zero for no expiry, or null for the cluster's default
         * @see CacheOptions#ttl(Duration)
         */
        public Builder initialTtl(Duration ttl) {
            initialTtl = ttl == null ? null : CacheOptions.checkTtl(ttl);
            return this;
        }

        /** Adds names that the manager lists before their caches are used. Other caches can still be used. */
        public Builder cacheNames(Collection<String> names) {
            cacheNames.addAll(names);
            return this;
        }

        /** Adds packages, including their subpackages, whose classes the default codec may instantiate. */
        public Builder packages(Collection<String> names) {
            packages.addAll(names);
            return this;
        }

        /** Sets the options of caches that have none of their own. */
        public Builder defaults(CacheOptions cacheOptions) {
            defaults = Objects.requireNonNull(cacheOptions, "cacheOptions");
            return this;
        }

        /** Sets the options of the cache with the given name, which does not include the prefix. An exact match takes precedence over one in another case. */
        public Builder cache(String name, CacheOptions cacheOptions) {
            options.put(name, Objects.requireNonNull(cacheOptions, "cacheOptions"));
            return this;
        }

        /** Sets the class loader of cached values. The default is the current thread's context class loader. */
        public Builder classLoader(ClassLoader loader) {
            classLoader = loader;
            return this;
        }

        /** Sets whether the caches store nothing and send no requests. */
        Builder disabled(boolean disabled) {
            isDisabled = disabled;
            return this;
        }

        /** Sets an action that receives each cache on its first use. */
        Builder onFirstUse(Consumer<HoldfastCache> action) {
            listener = action;
            return this;
        }

        /** Builds the cache manager. */
        public HoldfastCacheManager build() {
            return new HoldfastCacheManager(this);
        }
    }
}
