package io.holdfast.bench;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/** A producer or consumer of a Holdfast queue, with one connection to one node. */
final class HoldfastQueueClient implements QueueClient {

    private static final byte[] RECEIPT = HttpResponse.name("receipt");
    private static final byte[] ID = HttpResponse.name("id");
    private static final byte[] STAMP = HttpResponse.pattern("\"" + MessageBody.PREFIX);

    /**
     * A kind of queue and its messages.
     *
     * @param settings further members of the queue's definition, each preceded by a comma
     * @param tenants the number of groups, to which all clients send in turn; 0 for messages without a group
     */
    record Profile(String settings, int tenants, int bodyBytes, AtomicLong sent) implements QueueClient.Connector {

        Profile(String settings, int tenants, int bodyBytes) {
            this(settings, tenants, bodyBytes, new AtomicLong());
        }

        @Override
        public QueueClient connect(Endpoint node, String queue, int batch) {
            return new HoldfastQueueClient(HoldfastRequests.connect(node), queue, batch, this);
        }

        private String nextGroup(String before, String after) {
            return tenants == 0 ? "" : before + sent.getAndIncrement() % tenants + after;
        }
    }

    private final Profile profile;
    private final HttpConnection connection;
    private final String path;
    private final int batch;
    private final String wanted;
    private String receipts = "";

    /** @param batch how many messages a request carries */
    HoldfastQueueClient(Endpoint endpoint, String queue, int batch) {
        this(HoldfastRequests.connect(endpoint), queue, batch);
    }

    HoldfastQueueClient(HttpConnection connection, String queue, int batch) {
        this(connection, queue, batch, new Profile("", 0, MessageBody.BYTES));
    }

    private HoldfastQueueClient(HttpConnection connection, String queue, int batch, Profile profile) {
        this.profile = profile;
        this.connection = connection;
        this.path = "/api/v1/queues/" + queue;
        this.batch = batch;
        this.wanted = "{\"max\":" + batch + ",\"wait\":\"" + WAIT_MILLIS + "ms\"}";
    }

    @Override
    public void create() throws IOException {
        HoldfastRequests.ask(
                connection,
                HttpRequest.put(path, "{\"deduplication\":\"0s\"" + profile.settings() + "}"),
                200,
                201,
                202);
    }

    @Override
    public int leaderAmong(List<Endpoint> nodes) throws IOException {
        return Math.max(0, nodes.indexOf(HoldfastRequests.dataLeader(nodes)));
    }

    @Override
    public void delete() throws IOException {
        HoldfastRequests.delete(connection, path);
    }

    @Override
    public void send(long stampNanos) throws IOException {
        var body = MessageBody.of(stampNanos).substring(0, profile.bodyBytes());
        if (batch == 1) {
            var response = exchange(
                    HttpRequest.post(path + "/messages" + profile.nextGroup("?group=", ""), "text/plain", body));
            if (response.status != 201) {
                throw new IOException("not sent: " + response);
            }
            return;
        }
        var json = new StringBuilder("{\"messages\":[");
        for (int i = 0; i < batch; i++) {
            json.append(i == 0 ? "" : ",")
                    .append("{\"body\":\"")
                    .append(body)
                    .append(profile.nextGroup("\",\"group\":\"", ""))
                    .append("\"}");
        }
        var response = exchange(
                HttpRequest.post(path + "/messages/batch", json.append("]}").toString()));
        int taken = count(response, ID);
        if (response.status / 100 != 2 || taken != batch) {
            throw new IOException("sent " + batch + ", taken " + taken + ": " + response);
        }
    }

    @Override
    public List<Long> next(boolean more) throws IOException {
        HttpResponse response;
        if (receipts.isEmpty()) {
            response = more ? exchange(HttpRequest.post(path + "/receive", wanted)) : null;
        } else {
            var receive = more ? ",\"receive\":" + wanted : "";
            response = exchange(HttpRequest.post(path + "/settle", "{\"acks\":[" + receipts + "]" + receive + "}"));
        }
        receipts = "";
        if (response == null || response.status == 204) {
            return List.of();
        }
        if (response.status != 200) {
            throw new IOException("not received: " + response);
        }
        return more ? received(response) : List.of();
    }

    private List<Long> received(HttpResponse response) {
        var stamps = new ArrayList<Long>(batch);
        var found = new StringBuilder();
        int from = Math.max(0, response.indexOf(HttpResponse.name("messages"), 0));
        for (int at = response.indexOf(RECEIPT, from); at >= 0; at = response.indexOf(RECEIPT, at + 1)) {
            found.append(found.isEmpty() ? "\"" : ",\"")
                    .append(response.text(RECEIPT, at))
                    .append('"');
        }
        for (int at = response.indexOf(STAMP, from); at >= 0; at = response.indexOf(STAMP, at + 1)) {
            stamps.add(response.hex(at + STAMP.length, MessageBody.STAMP_DIGITS));
        }
        receipts = found.toString();
        return stamps;
    }

    private static int count(HttpResponse response, byte[] pattern) {
        int count = 0;
        for (int at = response.indexOf(pattern, 0); at >= 0; at = response.indexOf(pattern, at + 1)) {
            count++;
        }
        return count;
    }

    private HttpResponse exchange(HttpRequest request) throws IOException {
        return HoldfastRequests.send(connection, request);
    }

    @Override
    public void close() {
        connection.close();
    }
}
