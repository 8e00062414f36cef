package io.holdfast.bench;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A growing set of items of one kind in a Holdfast cluster, and an operation to measure on them. */
abstract class Population {

    private final String name;
    private final String operation;
    private final int usual;
    private final int perStep;
    private final Queue<String> paths = new ConcurrentLinkedQueue<>();
    private int size;

    /** @param perStep the number of items per call to {@link #add}; must divide the baseline count {@code usual} */
    private Population(String name, String operation, int usual, int perStep) {
        this.name = name;
        this.operation = operation;
        this.usual = usual;
        this.perStep = perStep;
    }

    /** The populations whose deletion causes the most background work come last. */
    static List<Population> all() {
        return List.of(new Locks(), new Waiters(), new Sessions(), new Queues(), new Entries(), new Messages());
    }

    String name() {
        return name;
    }

    String operation() {
        return operation;
    }

    int size() {
        return size;
    }

    /** Creates the resources that the items and the operation require. */
    void begin(HttpConnection connection) throws IOException {}

    abstract void add(HttpConnection connection, int step) throws IOException;

    /** Performs the measured operation, which does not change the number of items. */
    abstract void operate(HttpConnection connection, int client) throws IOException;

    /** The node that serves the operation without forwarding it. */
    Endpoint leader(Cluster cluster) throws IOException {
        return HoldfastRequests.leader(cluster.endpoints());
    }

    /** Adds items up to the given multiple of the baseline count. */
    void grow(Cluster cluster, int factor) throws IOException, InterruptedException {
        var leader = leader(cluster);
        if (size == 0) {
            try (var connection = HoldfastRequests.connect(leader)) {
                begin(connection);
            }
        }
        HoldfastRequests.forEach(leader, size / perStep, usual * factor / perStep, this::add);
        size = usual * factor;
    }

    ClosedLoop.Client client(Cluster cluster, int number) throws IOException {
        var connection = HoldfastRequests.connect(leader(cluster));
        return new ClosedLoop.Client() {
            @Override
            public ClosedLoop.OperationKind once() throws IOException {
                operate(connection, number);
                return ClosedLoop.OperationKind.WRITE;
            }

            @Override
            public void close() {
                connection.close();
            }
        };
    }

    void delete(Cluster cluster) throws IOException, InterruptedException {
        var all = List.copyOf(paths);
        HoldfastRequests.forEach(
                HoldfastRequests.leader(cluster.endpoints()),
                0,
                all.size(),
                (connection, number) -> HoldfastRequests.delete(connection, all.get(number)));
    }

    void deleteLater(String path) {
        paths.add(path);
    }

    String openSession(HttpConnection connection) throws IOException {
        var session = HoldfastRequests.session(connection, name);
        deleteLater("/api/v1/sessions/" + session);
        return session;
    }

    /** Items spread over a fixed number of sessions, because of the per-session limits. */
    private abstract static class OfSessions extends Population {

        private static final int SESSIONS = 20;

        private final List<String> sessions = new ArrayList<>();

        OfSessions(String name, String operation, int usual, int perStep) {
            super(name, operation, usual, perStep);
        }

        @Override
        void begin(HttpConnection connection) throws IOException {
            while (sessions.size() < SESSIONS) {
                sessions.add(openSession(connection));
            }
        }

        String session(int number) {
            return sessions.get(number % SESSIONS);
        }

        HttpRequest post(String lockPath, int number, String fields) {
            return HttpRequest.post(
                    "/api/v1/locks/" + lockPath, "{\"session\":\"" + session(number) + "\"," + fields + "}");
        }
    }

    private static final class Locks extends OfSessions {

        private static final int BATCH = 50;
        private static final byte[] TOKEN = HttpResponse.name("token");

        Locks() {
            super("locks", "acquire and release", 1_000, BATCH);
        }

        @Override
        void add(HttpConnection connection, int step) throws IOException {
            HoldfastRequests.hold(connection, session(step), "growth-" + step, BATCH);
        }

        @Override
        void operate(HttpConnection connection, int client) throws IOException {
            var lock = "growth-free-" + client;
            var granted = HoldfastRequests.ask(connection, post(lock + "/acquire", client, "\"owner\":\"me\""), 200);
            var token = "\"token\":\"" + granted.text(TOKEN) + "\"";
            HoldfastRequests.ask(connection, post(lock + "/release", client, token), 200);
        }
    }

    private static final class Waiters extends OfSessions {

        private static final String ACQUIRE = "growth-crowded/acquire?poll=0s";
        private static final byte[] TICKET = HttpResponse.name("ticket");

        Waiters() {
            super("waiters", "join and leave them", 99, 1);
        }

        @Override
        void begin(HttpConnection connection) throws IOException {
            super.begin(connection);
            HoldfastRequests.ask(connection, post(ACQUIRE, 0, "\"owner\":\"holder\""), 200);
        }

        @Override
        void add(HttpConnection connection, int step) throws IOException {
            join(connection, "w", step);
        }

        @Override
        void operate(HttpConnection connection, int client) throws IOException {
            var ticket = join(connection, "me", client);
            HoldfastRequests.delete(connection, "/api/v1/tickets/" + ticket + "?session=" + session(client));
        }

        private String join(HttpConnection connection, String owner, int number) throws IOException {
            var request = post(ACQUIRE, number, "\"owner\":\"" + owner + number + "\",\"wait\":\"10m\"");
            return HoldfastRequests.ask(connection, request, 202).text(TICKET);
        }
    }

    private static final class Sessions extends Population {

        Sessions() {
            super("sessions", "open and close", 200, 1);
        }

        @Override
        void add(HttpConnection connection, int step) throws IOException {
            openSession(connection);
        }

        @Override
        void operate(HttpConnection connection, int client) throws IOException {
            HoldfastRequests.delete(connection, "/api/v1/sessions/" + HoldfastRequests.session(connection, "me"));
        }
    }

    /** Items that live in the data groups. */
    private abstract static class OfGroups extends Population {

        static final int BATCH = 100;

        OfGroups(String name, String operation, int usual, int perStep) {
            super(name, operation, usual, perStep);
        }

        @Override
        Endpoint leader(Cluster cluster) throws IOException {
            return HoldfastRequests.dataLeader(cluster.endpoints());
        }

        int anyItem() {
            return ThreadLocalRandom.current().nextInt(size());
        }

        void createQueue(HttpConnection connection, String queue) throws IOException {
            new HoldfastQueueClient(connection, queue, 1).create();
            deleteLater("/api/v1/queues/" + queue);
        }

        static void passMessage(HttpConnection connection, String queue) throws IOException {
            var client = new HoldfastQueueClient(connection, queue, 1);
            client.send(System.nanoTime());
            if (client.next(true).isEmpty()) {
                throw new IOException("no message in " + queue);
            }
            client.next(false);
        }
    }

    private static final class Queues extends OfGroups {

        Queues() {
            super("queues", "send, receive and ack in any", 50, 1);
        }

        @Override
        void add(HttpConnection connection, int step) throws IOException {
            createQueue(connection, "growth-" + step);
        }

        @Override
        void operate(HttpConnection connection, int client) throws IOException {
            passMessage(connection, "growth-" + anyItem());
        }
    }

    private static final class Entries extends OfGroups {

        private static final String CACHE = "/api/v1/caches/growth";

        Entries() {
            super("cache entries", "read and write any", 1_000, BATCH);
        }

        @Override
        void begin(HttpConnection connection) throws IOException {
            HoldfastRequests.ask(connection, HttpRequest.put(CACHE, "{}"), 200, 201, 202);
            deleteLater(CACHE);
        }

        @Override
        void add(HttpConnection connection, int step) throws IOException {
            var items = IntStream.range(step * BATCH, (step + 1) * BATCH)
                    .mapToObj(key -> "{\"key\":\"k" + key + "\",\"value\":\"" + CacheFixture.VALUE + "\"}")
                    .collect(Collectors.joining(",", "{\"items\":[", "]}"));
            HoldfastRequests.ask(connection, HttpRequest.post(CACHE + "/entries/batch-put", items), 200);
        }

        @Override
        void operate(HttpConnection connection, int client) throws IOException {
            var entry = CACHE + "/entries/k" + anyItem();
            // Bypass local copies, or the result would reflect the hit ratio, which falls as entries are added.
            HoldfastRequests.ask(connection, HttpRequest.getUncached(entry), 200);
            HoldfastRequests.ask(connection, HttpRequest.put(entry, "text/plain", CacheFixture.VALUE), 204);
        }
    }

    private static final class Messages extends OfGroups {

        private static final String QUEUE = "growth";

        Messages() {
            super("messages", "send, receive and ack", 3_000, BATCH);
        }

        @Override
        void begin(HttpConnection connection) throws IOException {
            createQueue(connection, QUEUE);
        }

        @Override
        void add(HttpConnection connection, int step) throws IOException {
            new HoldfastQueueClient(connection, QUEUE, BATCH).send(System.nanoTime());
        }

        @Override
        void operate(HttpConnection connection, int client) throws IOException {
            passMessage(connection, QUEUE);
        }
    }
}
