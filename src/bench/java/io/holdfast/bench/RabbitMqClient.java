package io.holdfast.bench;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** A producer with publisher confirms, or a consumer with manual acks, of a RabbitMQ quorum queue. */
final class RabbitMqClient implements QueueClient {

    private static final int CONNECTION_START = 0x000A_000A;
    private static final int CONNECTION_TUNE = 0x000A_001E;
    private static final int CONNECTION_OPEN = 0x000A_0028;
    private static final int CHANNEL_OPEN = 0x0014_000A;
    private static final int QUEUE_DECLARE = 0x0032_000A;
    private static final int QUEUE_DELETE = 0x0032_0028;
    private static final int BASIC_QOS = 0x003C_000A;
    private static final int BASIC_CONSUME = 0x003C_0014;
    private static final int BASIC_PUBLISH = 0x003C_0028;
    private static final int BASIC_DELIVER = 0x003C_003C;
    private static final int BASIC_ACK = 0x003C_0050;
    private static final int CONFIRM_SELECT = 0x0055_000A;
    /** The offset from a method's id to the id of its reply. */
    private static final int OK = 1;

    private static final int CHANNEL = 1;
    private static final int PASSIVE = 1;
    private static final int DURABLE = 2;
    private static final int MULTIPLE = 1;
    private static final int TIMEOUT_MILLIS = 15_000;
    private static final Pattern VERSION = Pattern.compile("versionS (\\S+)");

    /** The content header: class id, weight, body size, and one property, delivery mode 2 (persistent). */
    private static final AmqpFrame PERSISTENT = new AmqpFrame.Fields()
            .number(2, BASIC_PUBLISH >> 16)
            .number(2, 0)
            .number(8, MessageBody.BYTES)
            .number(2, 0x1000)
            .number(1, 2)
            .as(AmqpFrame.HEADER);

    private final TcpConnection connection;
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final String queue;
    private final int batch;
    private final AmqpFrame publish;
    private final String version;
    private long published;
    private long lastUnacked;
    private boolean consuming;

    RabbitMqClient(Endpoint node, String queue, int batch) throws IOException {
        this.connection = new TcpConnection(node, TIMEOUT_MILLIS);
        this.queue = queue;
        this.batch = batch;
        this.publish = AmqpFrame.method(BASIC_PUBLISH)
                .number(2, 0)
                .shortText("")
                .shortText(queue)
                .number(1, 0)
                .as(AmqpFrame.METHOD);
        try {
            this.version = handshake();
        } catch (IOException e) {
            connection.close();
            throw e;
        }
    }

    /** Logs in as the default loopback-only user, with heartbeats disabled; returns the server version. */
    private String handshake() throws IOException {
        connection.open();
        connection.out().write(new byte[] {'A', 'M', 'Q', 'P', 0, 0, 9, 1});
        var found = VERSION.matcher(read().words());
        tell(
                0,
                AmqpFrame.method(CONNECTION_START + OK)
                        .table(new AmqpFrame.Fields())
                        .shortText("PLAIN")
                        .longText("\0guest\0guest")
                        .shortText("en_US"));
        read().argumentsOf(CONNECTION_TUNE);
        tell(
                0,
                AmqpFrame.method(CONNECTION_TUNE + OK)
                        .number(2, CHANNEL)
                        .number(4, AmqpFrame.BYTES_MAX)
                        .number(2, 0));
        tell(0, AmqpFrame.method(CONNECTION_OPEN).shortText("/").shortText("").number(1, 0));
        read().argumentsOf(CONNECTION_OPEN + OK);
        call(AmqpFrame.method(CHANNEL_OPEN).shortText(""), CHANNEL_OPEN);
        call(AmqpFrame.method(CONFIRM_SELECT).number(1, 0), CONFIRM_SELECT);
        return found.find() ? found.group(1) : "unnamed version";
    }

    String version() {
        return version;
    }

    @Override
    public void create() throws IOException {
        var arguments = new AmqpFrame.Fields();
        arguments.shortText("x-queue-type").number(1, 'S').longText("quorum");
        arguments.shortText("x-quorum-initial-group-size").number(1, 'I').number(4, RabbitMq.NODES);
        call(onQueue(QUEUE_DECLARE).number(1, DURABLE).table(arguments), QUEUE_DECLARE);
    }

    /** Fails unless this node knows the queue. */
    void expectQueue() throws IOException {
        call(onQueue(QUEUE_DECLARE).number(1, PASSIVE).table(new AmqpFrame.Fields()), QUEUE_DECLARE);
    }

    /** A queue is led by the node at which it was declared. */
    @Override
    public int leaderAmong(List<Endpoint> nodes) {
        return nodes.indexOf(connection.endpoint());
    }

    @Override
    public void delete() throws IOException {
        call(onQueue(QUEUE_DELETE).number(1, 0), QUEUE_DELETE);
    }

    @Override
    public void send(long stampNanos) throws IOException {
        var body = new AmqpFrame(AmqpFrame.BODY, MessageBody.of(stampNanos).getBytes(StandardCharsets.US_ASCII));
        var unconfirmed = new HashSet<Long>();
        for (int i = 0; i < batch; i++) {
            publish.appendTo(out, CHANNEL);
            PERSISTENT.appendTo(out, CHANNEL);
            body.appendTo(out, CHANNEL);
            published++;
            unconfirmed.add(published);
        }
        connection.send(out);
        while (!unconfirmed.isEmpty()) {
            confirm(read(), unconfirmed);
        }
    }

    /** Removes the confirmed messages: either one, or all up to its tag. Confirms may arrive out of order. */
    static void confirm(AmqpFrame frame, Set<Long> unconfirmed) throws IOException {
        var arguments = frame.argumentsOf(BASIC_ACK);
        long tag = arguments.getLong();
        boolean multiple = arguments.get() == MULTIPLE;
        unconfirmed.removeIf(number -> multiple ? number <= tag : number == tag);
    }

    @Override
    public List<Long> next(boolean more) throws IOException {
        if (!consuming) {
            call(AmqpFrame.method(BASIC_QOS).number(4, 0).number(2, batch).number(1, 0), BASIC_QOS);
            call(onQueue(BASIC_CONSUME).shortText("").number(1, 0).table(new AmqpFrame.Fields()), BASIC_CONSUME);
            consuming = true;
        }
        if (lastUnacked > 0) {
            tell(CHANNEL, AmqpFrame.method(BASIC_ACK).number(8, lastUnacked).number(1, MULTIPLE));
            lastUnacked = 0;
        }
        var stamps = new ArrayList<Long>(batch);
        while (more && stamps.size() < batch && connection.awaitInput(stamps.isEmpty() ? WAIT_MILLIS : 0)) {
            var delivery = read().argumentsOf(BASIC_DELIVER);
            int consumerTagBytes = Byte.toUnsignedInt(delivery.get());
            lastUnacked = delivery.getLong(delivery.position() + consumerTagBytes);
            read(); // skip the content header
            stamps.add(MessageBody.stampOf(read().payload()));
        }
        return stamps;
    }

    private AmqpFrame.Fields onQueue(int method) {
        return AmqpFrame.method(method).number(2, 0).shortText(queue);
    }

    private void call(AmqpFrame.Fields request, int method) throws IOException {
        tell(CHANNEL, request);
        read().argumentsOf(method + OK);
    }

    private void tell(int channel, AmqpFrame.Fields method) throws IOException {
        method.as(AmqpFrame.METHOD).appendTo(out, channel);
        connection.send(out);
    }

    private AmqpFrame read() throws IOException {
        return AmqpFrame.read(connection.in());
    }

    @Override
    public void close() {
        connection.close();
    }
}
