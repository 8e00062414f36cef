package io.holdfast.bench;

import static io.holdfast.bench.FeatureInput.ENTRY;
import static io.holdfast.bench.FeatureInput.ITEM;
import static io.holdfast.bench.FeatureInput.KEY;
import static io.holdfast.bench.FeatureInput.text;

import io.holdfast.spring.HoldfastTemplate;
import io.holdfast.spring.QueueListener;
import io.holdfast.spring.WithLock;
import java.io.IOException;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.data.redis.cache.RedisCacheManager;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.jedis.JedisConnectionFactory;

/** The features through the annotations and the template of the starter, or through Spring's cache on Redis. */
final class SpringFeatures extends LocalDriver {

    /** A part of a cached value, with about 100 bytes. */
    record Line(long id, String text) implements Serializable {}

    /** The annotated methods. */
    @EnableCaching
    static class Shop {

        @WithLock("#p0")
        public void locked(String name) {}

        @Cacheable(cacheNames = "spring", key = "#p0", sync = true)
        public List<Line> find(String key, List<Line> value) {
            return value;
        }

        @Cacheable(cacheNames = "spring-copies", key = "#p0", sync = true)
        public List<Line> findCopy(String key, List<Line> value) {
            return value;
        }

        @CachePut(cacheNames = "spring", key = "#p0")
        public List<Line> save(String key, List<Line> value) {
            return value;
        }
    }

    /** The consumers, and the configuration of the starter. */
    @EnableAutoConfiguration
    static class Listeners {

        private final Semaphore handled = new Semaphore(0);

        @QueueListener("spring-message")
        public void handle(String body) {
            handled.release();
        }

        @QueueListener(value = "spring-messages", prefetch = 100)
        public void handlePrefetched(String body) {
            handled.release();
        }

        void await(int count) throws IOException, InterruptedException {
            if (!handled.tryAcquire(count, 1, TimeUnit.MINUTES)) {
                throw new IOException("a message did not arrive");
            }
        }
    }

    private final ConfigurableApplicationContext context;

    private SpringFeatures(ConfigurableApplicationContext context) {
        this.context = context;
    }

    static SpringFeatures onHoldfast(Endpoint node, Cleanup cleanup) {
        return new SpringFeatures(cleanup.add(new SpringApplicationBuilder(Shop.class, Listeners.class)
                .registerShutdownHook(false)
                .properties(
                        "spring.main.banner-mode=off",
                        "holdfast.client.nodes=" + node.url(),
                        "holdfast.client.queues[0].name=spring-message",
                        "holdfast.client.queues[1].name=spring-messages",
                        "holdfast.client.cache.enabled=true",
                        "holdfast.client.cache.caches.spring-copies.local-copies=true")
                .run()));
    }

    static SpringFeatures onRedis(Endpoint node, Cleanup cleanup) {
        var context = cleanup.add(new AnnotationConfigApplicationContext());
        var connections = new JedisConnectionFactory(new RedisStandaloneConfiguration(node.host(), node.port()));
        context.registerBean(JedisConnectionFactory.class, () -> connections);
        context.registerBean(CacheManager.class, () -> RedisCacheManager.create(connections));
        context.register(Shop.class);
        context.refresh();
        return new SpringFeatures(context);
    }

    @Override
    @Nullable
    Operation operation(Feature feature, int size, Cleanup cleanup) {
        var shop = context.getBean(Shop.class);
        var name = feature.resource(size);
        var lines = lines(size);
        List<Line> none = List.of();
        return switch (feature) {
            case HIT -> {
                shop.find(name, lines);
                yield () -> expect(lines.size(), shop.find(name, none).size());
            }
            case COPIED_HIT -> {
                shop.findCopy(name, lines);
                yield () -> expect(lines.size(), shop.findCopy(name, none).size());
            }
            case WRITE -> () -> shop.save(KEY, lines);
            case LOAD -> () -> shop.find(UUID.randomUUID().toString(), lines);
            default ->
                context.getBeanProvider(HoldfastTemplate.class).stream()
                        .findAny()
                        .map(template -> starterOperation(feature, size, template))
                        .orElse(null);
        };
    }

    private @Nullable Operation starterOperation(Feature feature, int size, HoldfastTemplate template) {
        var shop = context.getBean(Shop.class);
        var listeners = context.getBean(Listeners.class);
        var name = feature.resource(size);
        return switch (feature) {
            case LOCK -> concurrently(size, caller -> shop.locked(name + "/" + caller));
            case CONTENDED -> concurrently(size, _ -> shop.locked(name));
            case MESSAGE ->
                () -> {
                    template.send("spring-message", text(size));
                    listeners.await(1);
                };
            case MESSAGES ->
                () -> {
                    template.sendAll("spring-messages", Collections.nCopies(size, ITEM));
                    listeners.await(size);
                };
            case TOPIC -> () -> template.publish(name, "created", ENTRY);
            default -> null;
        };
    }

    /** Cuts the text into records, because applications cache objects. */
    private static List<Line> lines(int bytes) {
        var text = text(bytes);
        int length = ITEM.length();
        return new ArrayList<>(IntStream.range(0, bytes / length)
                .mapToObj(number -> new Line(number, text.substring(number * length, (number + 1) * length)))
                .toList());
    }
}
