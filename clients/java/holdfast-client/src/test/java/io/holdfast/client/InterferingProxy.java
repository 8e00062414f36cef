package io.holdfast.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;

/** A reverse proxy on loopback that behaves like one kind of intermediary once it is told to. */
final class InterferingProxy implements AutoCloseable {

    enum Interference {
        REDIRECT(308, "Location: /moved", ""),
        REDIRECT_WITH_JSON(302, "Location: /moved\r\nContent-Type: application/json", "{}"),
        LOGIN_PAGE(200, "Content-Type: text/html\r\nETag: \"7\"", "<html>Sign in</html>"),
        ERROR_PAGE(404, "Content-Type: text/html", "<html>No route</html>"),
        /** Responds itself to the first request for each target. */
        REQUEST_TIMEOUT(408, "Content-Type: text/html", "<html>Too slow</html>"),
        /** Forwards the first request for each target, and closes the connection instead of responding. */
        DROPPED_RESPONSE,
        /** Ignores the existing connections, and serves new ones. */
        DEAD_CONNECTIONS,
        /** Compresses every body, weakens entity tags and folds headers. */
        COMPRESSION,
        PATH_PREFIX;

        /** The status of the proxy's own response; 0 if it has none. */
        final int status;

        private final String response;

        Interference() {
            this(0, "", "");
        }

        Interference(int status, String headers, String body) {
            this.status = status;
            response = "HTTP/1.1 %s X\r\n%s\r\nContent-Length: %s\r\n\r\n%s"
                    .formatted(status, headers, body.length(), body);
        }

        /** Returns whether no request reaches a node. */
        boolean blocks() {
            return status != 0 && this != REQUEST_TIMEOUT;
        }
    }

    private static final Pattern LENGTH = Pattern.compile("Content-Length: (\\d+)");
    private static final String POOL = "fill-the-pool";

    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final List<Socket> clients = new CopyOnWriteArrayList<>();
    private final Set<Socket> dead = ConcurrentHashMap.newKeySet();
    private final Set<String> seen = ConcurrentHashMap.newKeySet();
    private final URI node;
    private final Interference kind;
    private final String prefix;
    private volatile CountDownLatch poolFilled;
    private volatile boolean isActive;
    private volatile boolean blocksOnce;
    private volatile boolean hasRelayedSuccess;

    InterferingProxy(String node, Interference kind) throws IOException {
        this.node = URI.create(node);
        this.kind = kind;
        prefix = kind == Interference.PATH_PREFIX ? "/holdfast" : "";
        Waits.async(() -> {
            while (true) {
                var client = listener.accept();
                clients.add(client);
                Waits.async(() -> serve(client));
            }
        });
    }

    String address() {
        return "http://127.0.0.1:" + listener.getLocalPort() + prefix + "/";
    }

    /** Returns how many connections have been accepted. */
    int connections() {
        return clients.size();
    }

    /** Makes a client pool the given number of connections. */
    void fillPool(Holdfast holdfast, int size) throws Exception {
        poolFilled = new CountDownLatch(size);
        for (var read : Stream.generate(() -> Waits.async(holdfast.election(POOL)::leader))
                .limit(size)
                .toList()) {
            read.get();
        }
    }

    /** @param blocksOnce whether a request that was blocked passes when it is repeated */
    void interfere(boolean blocksOnce) {
        this.blocksOnce = blocksOnce || !kind.blocks();
        isActive = true;
        if (kind == Interference.DEAD_CONNECTIONS) {
            dead.addAll(clients);
        }
    }

    void stopInterfering() {
        isActive = false;
    }

    /** Returns whether a request has arrived since the interference began. */
    boolean hasInterfered() {
        return !seen.isEmpty();
    }

    /** Returns whether a node's successful response has reached the client since the interference began. */
    boolean hasRelayedSuccess() {
        return hasRelayedSuccess;
    }

    private Void serve(Socket client) throws IOException, InterruptedException {
        try (client;
                var upstream = SocketChannel.open()) {
            var input = new BufferedInputStream(client.getInputStream());
            while (true) {
                var request = read(input);
                boolean isFirst = isActive && seen.add(request.substring(0, request.indexOf(" HTTP/")));
                if (dead.contains(client)) {
                    continue;
                }
                boolean isBlocked = isActive && kind.status != 0 && (isFirst || !blocksOnce);
                var response = isBlocked ? kind.response : forward(request, upstream);
                if (isFirst && kind == Interference.DROPPED_RESPONSE) {
                    return null;
                }
                if (!dead.contains(client)) {
                    if (isActive && !isBlocked && response.startsWith("HTTP/1.1 2")) {
                        hasRelayedSuccess = true;
                    }
                    client.getOutputStream().write(response.getBytes(ISO_8859_1));
                }
            }
        }
    }

    private static String read(InputStream input) throws IOException {
        var head = new StringBuilder();
        while (head.indexOf("\r\n\r\n", head.length() - 4) < 0) {
            int next = input.read();
            if (next < 0) {
                throw new EOFException();
            }
            head.append((char) next);
        }
        var length = LENGTH.matcher(head);
        return head + new String(input.readNBytes(length.find() ? Integer.parseInt(length.group(1)) : 0), ISO_8859_1);
    }

    private String forward(String request, SocketChannel upstream) throws IOException, InterruptedException {
        var parts = request.split(" ", 2);
        if (!parts[1].startsWith(prefix + "/api/")) {
            return Interference.ERROR_PAGE.response;
        }
        if (request.contains(POOL)) {
            poolFilled.countDown();
            poolFilled.await();
            return "HTTP/1.1 200 X\r\nHoldfast-Node: n1\r\nContent-Length: 2\r\n\r\n{}";
        }
        if (!upstream.isConnected()) {
            upstream.connect(new InetSocketAddress(node.getHost(), node.getPort()));
        }
        var stream = new ByteStream() {
            @Override
            public boolean read(ByteBuffer target) throws IOException {
                return upstream.read(target) > 0;
            }

            @Override
            public void write(ByteBuffer source) throws IOException {
                upstream.write(source);
            }
        };
        stream.write(ISO_8859_1.encode(parts[0] + " " + parts[1].substring(prefix.length())));
        return format(new ResponseReader(stream).read(node), isActive && kind == Interference.COMPRESSION);
    }

    private static String format(Reply reply, boolean compresses) throws IOException {
        var headers = new TreeMap<String, String>(String.CASE_INSENSITIVE_ORDER);
        reply.headers().map().forEach((name, values) -> headers.put(name, String.join(", ", values)));
        var body = new ByteArrayOutputStream();
        if (compresses && reply.body().length > 0) {
            try (var gzip = new GZIPOutputStream(body)) {
                gzip.write(reply.body());
            }
            headers.put("Content-Encoding", "gzip");
            headers.computeIfPresent("ETag", (name, tag) -> "W/" + tag);
        } else {
            body.write(reply.body());
        }
        headers.remove("Transfer-Encoding");
        headers.put("Content-Length", Integer.toString(body.size()));
        var response = new StringBuilder("HTTP/1.1 " + reply.status() + " X\r\n");
        headers.forEach((name, value) -> response.append(name + (compresses ? ":\r\n\t" : ": ") + value + "\r\n"));
        return response + "\r\n" + body.toString(ISO_8859_1);
    }

    @Override
    public void close() throws IOException {
        listener.close();
        for (var client : clients) {
            client.close();
        }
    }
}
