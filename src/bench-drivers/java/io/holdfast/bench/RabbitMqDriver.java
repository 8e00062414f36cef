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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** RabbitMQ through amqp-client: one connection to each node, and a channel for each thread, as its guide advises. */
final class RabbitMqDriver implements Driver {

    private static final long CONFIRM_MILLIS = 30_000;
    private static final int UNLIMITED = 0;
    private static final String PROBE_QUEUE = "probe";
    private static final String TOPIC_EXCHANGE = "amq.topic";

    private final Map<Endpoint, Connection> connections = new HashMap<>();

    RabbitMqDriver(Settings settings) throws IOException, TimeoutException {
        for (var node : settings.nodes()) {
            var factory = new ConnectionFactory();
            factory.setHost(node.host());
            factory.setPort(node.port());
            factory.setRequestedChannelMax(UNLIMITED);
            connections.put(node, factory.newConnection());
        }
    }

    @Override
    public QueueClient queue(Endpoint node, String name, int batch) throws IOException {
        return new Messages(connections.get(node).createChannel(), node, name, batch);
    }

    /** Declares a queue at one node, and looks it up at all of them. */
    @Override
    public String probe() throws IOException {
        var node = connections.keySet().iterator().next();
        try (var owner = queue(node, PROBE_QUEUE, 1)) {
            owner.create();
            for (var connection : connections.values()) {
                connection.createChannel().queueDeclarePassive(PROBE_QUEUE);
            }
            owner.delete();
        }
        return String.valueOf(connections.get(node).getServerProperties().get("version"));
    }

    @Override
    public void close() {
        connections.values().forEach(Connection::abort);
    }

    private static final class Messages implements QueueClient {

        private final Channel channel;
        private final Endpoint node;
        private final String queue;
        private final int batch;
        private final BlockingQueue<Delivery> delivered = new LinkedBlockingQueue<>();
        private final List<Delivery> held = new ArrayList<>();
        private boolean consuming;

        Messages(Channel channel, Endpoint node, String queue, int batch) throws IOException {
            this.channel = channel;
            this.node = node;
            this.queue = queue;
            this.batch = batch;
            channel.confirmSelect();
        }

        @Override
        public void create() throws IOException {
            Map<String, Object> quorum =
                    Map.of("x-queue-type", "quorum", "x-quorum-initial-group-size", RabbitMq.NODES);
            channel.queueDeclare(queue, true, false, false, quorum);
        }

        /** A queue is led by the node at which it was declared. */
        @Override
        public int leaderAmong(List<Endpoint> nodes) {
            return nodes.indexOf(node);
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
                channel.basicQos(batch);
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
