package io.holdfast.harness;

import static java.util.stream.Collectors.joining;

import io.holdfast.web.Api;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A firewall of relays. Besides the relay for its peer port, each node has one for forwarded HTTP requests. */
public final class RelayFirewall implements Firewall {

    private static final String SENDER = Api.FORWARDED + ":";

    private final ProcessCluster cluster;
    private final Map<String, Relay> httpRelays = new TreeMap<>();

    /** @param cluster has relays, and has not started */
    public RelayFirewall(ProcessCluster cluster) {
        this.cluster = cluster;
        for (var node : cluster.names()) {
            httpRelays.put(
                    node, new Relay(node, cluster.node(node).httpPort(), cluster.links(), RelayFirewall::sender));
        }
    }

    /** Reads the first request up to the header that names the forwarding node. */
    private static @Nullable String sender(Socket connection, OutputStream consumed) throws IOException {
        var input = connection.getInputStream();
        var line = new StringBuilder();
        for (int next = input.read(); next >= 0; next = input.read()) {
            consumed.write(next);
            line.append((char) next);
            if (next == '\n') {
                var header = line.toString().strip();
                if (header.isEmpty()) {
                    break;
                }
                if (header.regionMatches(true, 0, SENDER, 0, SENDER.length())) {
                    return header.substring(SENDER.length()).strip();
                }
                line.setLength(0);
            }
        }
        return null;
    }

    @Override
    public URI url(String node) {
        return cluster.url(node);
    }

    @Override
    public void start(String node) {
        cluster.configure(
                node,
                "holdfast.cluster.members",
                cluster.names().stream().map(this::entry).collect(joining(",")));
        cluster.start(node);
    }

    private String entry(String node) {
        return "%s/%s/%s|http://127.0.0.1:%d"
                .formatted(
                        node,
                        cluster.peerAddress(node),
                        url(node),
                        httpRelays.get(node).port());
    }

    @Override
    public void block(List<Link> links, Policy policy) {
        for (var link : links) {
            switch (policy) {
                case DROP -> cluster.cut(link.from(), link.to());
                case REJECT -> {
                    cluster.refuse(link.from(), link.to());
                    httpRelays.get(link.to()).reset(link.from());
                }
            }
        }
    }

    @Override
    public void unblockAll() {
        cluster.healAll();
    }

    @Override
    public void close() {
        httpRelays.values().forEach(Relay::close);
    }
}
