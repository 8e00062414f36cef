package io.holdfast.bench;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.Delivery;
import com.rabbitmq.client.MessageProperties;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * RabbitMQ through amqp-client: one connection, and a channel for each thread, as its guide advises. The instances are
 * spread over the nodes, and a single one is connected to the leader of its queues.
 */
final class RabbitMqDriver implements Driver {

    private static final long CONFIRM_MILLIS = 30_000;
    private static final int UNLIMITED = 0;
    private static final String PROBE_QUEUE = "probe";
    private static final String TOPIC_EXCHANGE = "amq.topic";

    private final List<Endpoint> nodes;
    private final Connection connection;

    RabbitMqDriver(Settings settings) throws IOException {
        nodes = settings.nodes();
        connection = connect(nodes.get(settings.instance() % nodes.size()));
    }

    static Connection connect(Endpoint node) throws IOException {
        var factory = new ConnectionFactory();
        factory.setHost(node.host());
        factory.setPort(node.port());
        factory.setRequestedChannelMax(UNLIMITED);
        try {
            return factory.newConnection();
        } catch (TimeoutException e) {
            throw new IOException("no connection to " + node.authority(), e);
        }
    }

    @Override
    public QueueClient queue(String name, int batch) throws IOException {
        return new Messages(connection.createChannel(), name, batch, batch);
    }

    /** Each consumer has its own prefetch count, and acknowledges all that it has received with one frame. */
    @Override
    public QueueClient prefetchingQueue(String name, int prefetch) throws IOException {
        return new Messages(connection.createChannel(), name, 1, prefetch);
    }

    /** Declares a queue at one node, looks it up at all of them, and returns the version of the server. */
    String probe() throws IOException {
        try (var owner = queue(PROBE_QUEUE, 1)) {
            owner.create();
            for (var node : nodes) {
                try (var other = connect(node)) {
                    other.createChannel().queueDeclarePassive(PROBE_QUEUE);
                }
            }
            owner.delete();
        }
        return String.valueOf(connection.getServerProperties().get("version"));
    }

    @Override
    public void close() {
        connection.abort();
    }

    private static final class Messages implements QueueClient {

        private final Channel channel;
        private final String queue;
        private final int batch;
        private final int prefetch;
        private final BlockingQueue<Delivery> delivered = new LinkedBlockingQueue<>();
        private final List<Delivery> held = new ArrayList<>();
        private boolean consuming;

        Messages(Channel channel, String queue, int batch, int prefetch) throws IOException {
            this.channel = channel;
            this.queue = queue;
            this.batch = batch;
            this.prefetch = prefetch;
            channel.confirmSelect();
        }

        @Override
        public void create() throws IOException {
            Map<String, Object> quorum =
                    Map.of("x-queue-type", "quorum", "x-quorum-initial-group-size", Nodes.CLUSTER_SIZE);
            channel.queueDeclare(queue, true, false, false, quorum);
        }

        @Override
        public void delete() throws IOException {
            channel.queueDelete(queue);
        }

        @Override
        public void subscribe(String topic) throws IOException {
            create();
            channel.queueBind(queue, TOPIC_EXCHANGE, topic + ".#");
        }

        @Override
        public void publish(String topic, long stampNanos) throws IOException {
            send(TOPIC_EXCHANGE, topic + ".created", stampNanos);
        }

        @Override
        public void send(long stampNanos) throws IOException {
            send("", queue, stampNanos);
        }

        private void send(String exchange, String routingKey, long stampNanos) throws IOException {
            byte[] body = MessageBody.of(stampNanos).getBytes(StandardCharsets.US_ASCII);
            for (int i = 0; i < batch; i++) {
                channel.basicPublish(exchange, routingKey, MessageProperties.MINIMAL_PERSISTENT_BASIC, body);
            }
            try {
                channel.waitForConfirmsOrDie(CONFIRM_MILLIS);
            } catch (InterruptedException | TimeoutException e) {
                throw new IOException("a send was not confirmed", e);
            }
        }

        @Override
        public List<Long> next(boolean more) throws IOException {
            if (!held.isEmpty()) {
                channel.basicAck(held.getLast().getEnvelope().getDeliveryTag(), true);
                held.clear();
            }
            if (more) {
                receive();
            }
            var stamps = new ArrayList<Long>(held.size());
            for (var delivery : held) {
                if (delivery.getEnvelope().isRedeliver()) {
                    throw new IOException("a message was redelivered");
                }
                stamps.add(MessageBody.stampOf(delivery.getBody()));
            }
            return stamps;
        }

        private void receive() throws IOException {
            if (!consuming) {
                consuming = true;
                channel.basicQos(prefetch);
                channel.basicConsume(queue, false, (_, delivery) -> delivered.add(delivery), _ -> {});
            }
            try {
                var first = delivered.poll(WAIT_MILLIS, TimeUnit.MILLISECONDS);
                if (first != null) {
                    held.add(first);
                    delivered.drainTo(held);
                }
            } catch (InterruptedException e) {
                throw new InterruptedIOException("interrupted while receiving");
            }
        }

        @Override
        public void close() {
            try {
                channel.abort();
            } catch (IOException e) {
                // closing the connection releases the channel
            }
        }
    }
}
