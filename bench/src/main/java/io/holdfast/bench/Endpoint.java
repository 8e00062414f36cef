package io.holdfast.bench;

import java.net.URI;
import java.util.Comparator;
import java.util.List;

/** The address of a node. */
record Endpoint(String host, int port) {

    static Endpoint loopback(int port) {
        return new Endpoint("127.0.0.1", port);
    }

    /** The address in a URL; the path is ignored. */
    static Endpoint of(String url) {
        URI uri = URI.create(url.strip());
        if (!"http".equals(uri.getScheme()) || uri.getHost() == null) {
            throw new IllegalArgumentException("not a plain HTTP address: " + url);
        }
        return new Endpoint(uri.getHost(), uri.getPort() < 0 ? 80 : uri.getPort());
    }

    /** Returns the nodes with the leader at the end, if it is among them. */
    static List<Endpoint> withLast(Endpoint leader, List<Endpoint> nodes) {
        return nodes.stream().sorted(Comparator.comparing(leader::equals)).toList();
    }

    String authority() {
        return host + ":" + port;
    }

    String url() {
        return "http://" + authority();
    }
}
