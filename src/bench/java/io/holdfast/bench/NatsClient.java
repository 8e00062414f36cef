package io.holdfast.bench;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;

/** A producer that waits for its confirmations, or a pull consumer with explicit acks, of a JetStream work queue. */
final class NatsClient implements QueueClient {

    private static final int TIMEOUT_MILLIS = 15_000;
    private static final String CONSUMER = "workers";

    private final TcpConnection connection;
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final String inbox =
            "_INBOX." + Long.toHexString(ThreadLocalRandom.current().nextLong());
    private final String queue;
    private final int batch;
    private final String version;
    /** The number of messages requested but not yet received. */
    private int awaited;

    NatsClient(Endpoint node, String queue, int batch) throws IOException {
        this(new TcpConnection(node, TIMEOUT_MILLIS), queue, batch);
    }

    NatsClient(TcpConnection connection, String queue, int batch) throws IOException {
        this.connection = connection;
        this.queue = queue;
        this.batch = batch;
        try {
            connection.open();
            this.version = field(read().line(), "version");
            say("CONNECT {\"verbose\":false,\"headers\":true,\"no_responders\":true}\r\nSUB " + inbox + " 1");
        } catch (IOException e) {
            connection.close();
            throw e;
        }
    }

    String version() {
        return version;
    }

    @Override
    public void create() throws IOException {
        call("STREAM.CREATE." + queue, """
                {"name":"%s","retention":"workqueue","storage":"file","num_replicas":%d}""".formatted(queue, Nats.NODES));
        call("CONSUMER.DURABLE.CREATE." + queue + "." + CONSUMER, """
                {"stream_name":"%s","config":{"durable_name":"%s","ack_policy":"explicit",\
                "max_ack_pending":-1,"max_waiting":1000000}}""".formatted(queue, CONSUMER));
    }

    /** The servers are named n1, n2 and n3. */
    @Override
    public int leaderAmong(List<Endpoint> nodes) throws IOException {
        return Integer.parseInt(
                        field(call("STREAM.INFO." + queue, ""), "leader").substring(1))
                - 1;
    }

    @Override
    public void delete() throws IOException {
        call("STREAM.DELETE." + queue, "");
    }

    @Override
    public void send(long stampNanos) throws IOException {
        byte[] message = NatsFrame.publication(queue, inbox, MessageBody.of(stampNanos));
        for (int i = 0; i < batch; i++) {
            out.writeBytes(message);
        }
        connection.send(out);
        for (int i = 0; i < batch; i++) {
            answer();
        }
    }

    @Override
    public List<Long> next(boolean more) throws IOException {
        if (more && awaited < batch) {
            var subject = "$JS.API.CONSUMER.MSG.NEXT." + queue + "." + CONSUMER;
            out.writeBytes(NatsFrame.publication(subject, inbox, Integer.toString(batch - awaited)));
            awaited = batch;
        }
        connection.send(out);
        var stamps = new ArrayList<Long>(batch);
        while (more && awaited > 0 && connection.awaitInput(stamps.isEmpty() ? WAIT_MILLIS : 0)) {
            var frame = read();
            if (frame.isMessage()) {
                awaited--;
                stamps.add(MessageBody.stampOf(frame.payload()));
                out.writeBytes(NatsFrame.publication(frame.replyTo(), "", "+ACK")); // flushed with the next call
            }
        }
        return stamps;
    }

    private String call(String operation, String json) throws IOException {
        connection.out().write(NatsFrame.publication("$JS.API." + operation, inbox, json));
        return answer();
    }

    private String answer() throws IOException {
        var frame = read();
        while (!frame.isMessage()) {
            frame = read();
        }
        var json = new String(frame.payload(), StandardCharsets.UTF_8);
        if (json.contains("\"error\"")) {
            throw new IOException("NATS: " + json);
        }
        return json;
    }

    private NatsFrame read() throws IOException {
        var frame = NatsFrame.read(connection.in());
        if (frame.line().equals("PING")) {
            say("PONG");
        }
        return frame;
    }

    private void say(String line) throws IOException {
        connection.out().write((line + "\r\n").getBytes(StandardCharsets.US_ASCII));
    }

    private static String field(String json, String name) throws IOException {
        var found = Pattern.compile("\"" + name + "\": ?\"([^\"]+)\"").matcher(json);
        if (!found.find()) {
            throw new IOException("NATS names no " + name + ": " + json);
        }
        return found.group(1);
    }

    @Override
    public void close() {
        connection.close();
    }
}
