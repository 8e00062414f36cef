package io.holdfast.harness;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * How clients connect to the nodes of a cluster.
 *
 * @param trust verifies the nodes' certificates; null for plain HTTP
 * @param key the client's API key; empty for an anonymous client
 */
public record ClientAccess(@Nullable SSLContext trust, String key) {

    public static final ClientAccess OPEN = new ClientAccess(null, "");

    public ClientAccess with(String otherKey) {
        return new ClientAccess(trust, otherKey);
    }

    public URI at(int port) {
        return URI.create((trust == null ? "http" : "https") + "://127.0.0.1:" + port);
    }

    public HttpClient.Builder client() {
        var client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1);
        return trust == null ? client : client.sslContext(trust);
    }

    public HttpRequest.Builder request(URI url) {
        var request = HttpRequest.newBuilder(url);
        return key.isEmpty() ? request : request.header("Authorization", "Bearer " + key);
    }
}
