package io.holdfast.cli.local;

import io.holdfast.cli.core.Connection;
import io.holdfast.cli.core.Document;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.time.Duration;
import java.util.List;

/**
 * Queries a single local node, without retries.
 *
 * @param key the API key; empty for none
 */
record NodeProbe(LocalNode node, String key) {

    static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** Windows retries a refused connection for seconds, although loopback accepts one at once. */
    private static final int CONNECT_MILLIS = 300;

    static boolean isListening(int port) {
        try (var socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(new InetSocketAddress(LocalNode.HOST, port), CONNECT_MILLIS);
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    /** Returns the body of the response, whatever its status; a document without members if there is none. */
    Document get(String path, Duration timeout) {
        try {
            return body(open(path, key, timeout));
        } catch (IOException _) {
            return Document.parse(new byte[0]);
        }
    }

    boolean isReady() throws IOException, InterruptedException {
        String reported;
        try {
            var readiness = open("/actuator/health/readiness", "", TIMEOUT);
            body(readiness);
            if (readiness.getResponseCode() != HttpURLConnection.HTTP_OK) {
                return false;
            }
            reported = body(open("/actuator/info", key, TIMEOUT)).text("process.pid");
        } catch (IOException _) {
            return false;
        }
        // Another cluster may have taken the port since it was checked, and then responds until this node exits.
        return reported.isEmpty()
                || node.process()
                        .filter(own -> reported.equals(Long.toString(own.pid())))
                        .isPresent();
    }

    private HttpURLConnection open(String path, String credential, Duration timeout) throws IOException {
        return new Connection(List.of(node.url()), credential, null).open(node.url(), path, timeout);
    }

    private static Document body(HttpURLConnection http) throws IOException {
        boolean isError = http.getResponseCode() >= HttpURLConnection.HTTP_BAD_REQUEST;
        try (var body = isError ? http.getErrorStream() : http.getInputStream()) {
            return Document.parse(body == null ? new byte[0] : body.readAllBytes());
        }
    }
}
