package io.holdfast.bench;

import static io.holdfast.bench.FeatureInput.ENTRY;
import static io.holdfast.bench.FeatureInput.ITEM;
import static io.holdfast.bench.FeatureInput.KEY;
import static io.holdfast.bench.FeatureInput.keys;
import static io.holdfast.bench.FeatureInput.text;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.MessageProperties;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.params.SetParams;

/** The same jobs as in {@link JavaFeatures}, through Jedis and amqp-client. */
final class JavaPeerFeatures extends LocalDriver {

    private static final String UNLOCK = "return redis.call('get', KEYS[1]) == ARGV[1] and redis.call('del', KEYS[1])";
    private static final int PREFETCH = 100;

    private final FeatureServers servers;

    JavaPeerFeatures(FeatureServers servers) {
        this.servers = servers;
    }

    @Override
    @Nullable
    Operation operation(Feature feature, int size, Cleanup cleanup) throws IOException {
        return "redis".equals(feature.peer) ? redis(feature, size, cleanup) : rabbitMq(feature, size, cleanup);
    }

    private @Nullable Operation redis(Feature feature, int size, Cleanup cleanup) {
        var node = servers.node("redis");
        var redis = cleanup.add(RedisClient.create(node.host(), node.port()));
        var text = text(size);
        var keys = keys("item.", size).toArray(String[]::new);
        var values = Stream.of(keys).flatMap(key -> Stream.of(key, ITEM)).toArray(String[]::new);
        redis.flushDB();
        return switch (feature) {
            case LOCK ->
                concurrently(size, caller -> {
                    var owner = UUID.randomUUID().toString();
                    redis.set(keys[caller], owner, SetParams.setParams().nx().ex(30));
                    redis.eval(UNLOCK, List.of(keys[caller]), List.of(owner));
                });
            case HIT, COPIED_HIT -> {
                redis.set(KEY, text);
                yield () -> expect(size, redis.get(KEY).length());
            }
            case WRITE -> () -> redis.set(KEY, text);
            case COPIED_WRITE -> () -> redis.set(KEY, ENTRY);
            case COUNTER -> concurrently(size, _ -> redis.incr(KEY));
            case READ_MANY -> {
                redis.mset(values);
                yield () -> expect(size, redis.mget(keys).size());
            }
            case WRITE_MANY -> () -> redis.mset(values);
            case CLEAR ->
                () -> {
                    redis.mset(values);
                    redis.unlink(redis.keys("item.*").toArray(String[]::new));
                };
            case LOAD ->
                () -> {
                    var key = UUID.randomUUID().toString();
                    if (redis.get(key) == null) {
                        redis.set(key, text);
                    }
                };
            default -> null;
        };
    }

    private Operation rabbitMq(Feature feature, int size, Cleanup cleanup) throws IOException {
        var channel =
                cleanup.add(RabbitMqDriver.connect(servers.node("rabbitmq"))).createChannel();
        cleanup.add(channel).confirmSelect();
        var name = feature.resource(size);
        if (feature == Feature.TOPIC) {
            return () -> send(channel, "amq.topic", name + ".created", ENTRY, 1);
        }
        var queue = channel.queueDeclare("java-" + name, true, false, false, Map.of("x-queue-type", "quorum"))
                .getQueue();
        var handled = new Semaphore(0);
        channel.basicQos(PREFETCH);
        channel.basicConsume(
                queue,
                (_, delivery) -> {
                    channel.basicAck(delivery.getEnvelope().getDeliveryTag(), false);
                    handled.release();
                },
                _ -> {});
        var body = feature == Feature.MESSAGE ? text(size) : ITEM;
        int count = feature == Feature.MESSAGE ? 1 : size;
        return () -> {
            send(channel, "", queue, body, count);
            if (!handled.tryAcquire(count, 1, TimeUnit.MINUTES)) {
                throw new IOException("a message did not arrive");
            }
        };
    }

    private static void send(Channel channel, String exchange, String routingKey, String body, int count)
            throws IOException, InterruptedException {
        for (int sent = 0; sent < count; sent++) {
            channel.basicPublish(
                    exchange, routingKey, MessageProperties.MINIMAL_PERSISTENT_BASIC, body.getBytes(UTF_8));
        }
        channel.waitForConfirmsOrDie();
    }
}
