package io.holdfast.conformance;

import io.holdfast.client.Holdfast;
import io.holdfast.client.ReceivedMessage;
import io.holdfast.spring.HoldfastCacheManager;
import io.holdfast.spring.HoldfastQueueAutoConfiguration;
import io.holdfast.spring.QueueListener;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.CachingConfigurer;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.interceptor.CacheErrorHandler;
import org.springframework.cache.interceptor.CacheResolver;
import org.springframework.cache.interceptor.LoggingCacheErrorHandler;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.MapPropertySource;
import tools.jackson.databind.json.JsonMapper;

/**
 * Runs each worker of a history as a {@link QueueListener} in an application context of its own, and loads as {@link
 * Cacheable} methods.
 */
public final class SpringAdapter {

    record Listener(SleepingJobs jobs) {

        @QueueListener(value = "${queue}", id = "jobs")
        void run(ReceivedMessage message) throws InterruptedException {
            if (!jobs.run(message)) {
                throw new IllegalStateException("a planned failure");
            }
        }
    }

    /** The first argument of each method is the name of the cache. */
    static class CachedMethods {

        @Cacheable(key = "#p1", sync = true)
        public Object get(String cache, String key, Callable<Object> loader) throws Exception {
            return loader.call();
        }

        @CachePut(key = "#p1")
        public Object put(String cache, String key, Object value) {
            return value;
        }
    }

    @EnableCaching
    record Caching(CacheManager manager) implements CachingConfigurer {

        @Override
        public CacheResolver cacheResolver() {
            return call -> List.of(manager.getCache((String) call.getArgs()[0]));
        }

        @Override
        public CacheErrorHandler errorHandler() {
            return new LoggingCacheErrorHandler();
        }
    }

    private record AnnotatedCaches(CachedMethods methods) implements JavaAdapter.CacheCalls {

        static AnnotatedCaches of(Holdfast client) {
            var context = new AnnotationConfigApplicationContext();
            context.registerBean(
                    Caching.class,
                    () -> new Caching(HoldfastCacheManager.builder(client).build()));
            context.register(CachedMethods.class);
            context.refresh();
            return new AnnotatedCaches(context.getBean(CachedMethods.class));
        }

        @Override
        public Map<String, ?> load(JavaAdapter.Call call, Callable<JavaAdapter.Call> loader) throws Exception {
            Callable<Object> inner = () -> {
                var finish = loader.call();
                return finish.has("native")
                        ? new AtomicReference<>(finish.text("native"))
                        : finish.fields().get("text");
            };
            var value = get(call, call.has("nested") ? () -> get(call, inner) : inner);
            return value == null ? Map.of() : Map.of("value", value.toString());
        }

        private Object get(JavaAdapter.Call call, Callable<Object> loader) throws Exception {
            return methods.get(call.text("name"), call.text("key"), loader);
        }

        @Override
        public boolean set(JavaAdapter.Call call) {
            methods.put(call.text("name"), call.text("key"), call.text("text"));
            return true;
        }
    }

    private SpringAdapter() {}

    public static void main(String[] arguments) throws Exception {
        JavaAdapter.serve(arguments[0], SpringAdapter::start, AnnotatedCaches::of);
    }

    private static AutoCloseable start(Holdfast client, JavaAdapter.Call call, SleepingJobs jobs) {
        var properties = Map.<String, Object>of(
                "queue", call.text("name"),
                "holdfast.client.listener.shutdown-timeout", "1m",
                "holdfast.client.listeners.jobs.concurrency", call.text("concurrency"),
                "holdfast.client.listeners.jobs.prefetch", call.text("prefetch"));
        var context = new AnnotationConfigApplicationContext();
        context.getEnvironment().getPropertySources().addFirst(new MapPropertySource("history", properties));
        context.registerBean(Holdfast.class, () -> client);
        context.registerBean(JsonMapper.class, JsonMapper::shared);
        context.registerBean(Listener.class, () -> new Listener(jobs));
        context.register(HoldfastQueueAutoConfiguration.class);
        context.refresh();
        return context;
    }
}
