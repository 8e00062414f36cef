package io.holdfast.harness;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.fixture.Tool;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A firewall of nftables rules. Each node process has a network namespace, and a bridge in the namespace of this JVM
 * connects them. The namespaces have no names, so the kernel deletes them with their last processes.
 */
public final class PacketFirewall implements Firewall {

    private static final Tool IP = new Tool("ip");
    private static final Tool NSENTER = new Tool("nsenter");
    private static final String BRIDGE = "switch";

    /** Reserved for documentation by RFC 5737. */
    private static final String SUBNET = "192.0.2.";

    private final ProcessCluster cluster;

    /** The process that keeps each node's namespace. It ends with its standard input, also if this JVM is killed. */
    private final Map<String, Process> namespaces = new TreeMap<>();

    /** @param cluster runs processes without relays, and has not started */
    public PacketFirewall(ProcessCluster cluster) throws IOException {
        this.cluster = cluster;
        IP.run("link", "add", BRIDGE, "type", "bridge");
        IP.run("address", "add", SUBNET + "254/24", "dev", BRIDGE);
        IP.run("link", "set", BRIDGE, "up");
        for (var node : cluster.names()) {
            addHost(node);
        }
    }

    /** Whether this JVM has only loopback addresses, so that a bridge cannot disturb the machine's network. */
    public static boolean isIsolated() throws IOException {
        return NetworkInterface.networkInterfaces()
                .flatMap(NetworkInterface::inetAddresses)
                .allMatch(InetAddress::isLoopbackAddress);
    }

    private void addHost(String node) throws IOException {
        var keeper = new ProcessBuilder("unshare", "--net", "sh", "-c", "echo created; exec cat")
                .redirectErrorStream(true)
                .start();
        namespaces.put(node, keeper);
        assertThat(keeper.inputReader().readLine()).as("the output of unshare").isEqualTo("created");
        IP.run(
                "link",
                "add",
                "name",
                node,
                "type",
                "veth",
                "peer",
                "name",
                "eth0",
                "netns",
                Long.toString(keeper.pid()));
        IP.run("link", "set", "dev", node, "master", BRIDGE, "up");
        runAt(node, "ip", "address", "add", address(node) + "/24", "dev", "eth0");
        runAt(node, "ip", "link", "set", "eth0", "up");
        runAt(node, "ip", "link", "set", "lo", "up");
        cluster.node(node).wrapProcess(List.of(NSENTER.name(), namespaceOption(node)));
    }

    public String address(String node) {
        return SUBNET + (cluster.names().indexOf(node) + 1);
    }

    private String namespaceOption(String node) {
        return "--net=/proc/" + namespaces.get(node).pid() + "/ns/net";
    }

    private void runAt(String node, String... command) {
        NSENTER.run(Stream.concat(Stream.of(namespaceOption(node)), Stream.of(command))
                .toArray(String[]::new));
    }

    @Override
    public URI url(String node) {
        return URI.create(cluster.url(node).getScheme() + "://" + address(node) + ":"
                + cluster.node(node).httpPort());
    }

    @Override
    public void start(String node) {
        cluster.configure(node, "server.address", address(node));
        cluster.configure(node, "holdfast.node.peer-host", address(node));
        cluster.configure(node, "holdfast.security.trusted-network", "true");
        cluster.configure(
                node,
                "holdfast.cluster.members",
                cluster.names().stream().map(this::entry).collect(joining(",")));
        cluster.start(node);
    }

    private String entry(String node) {
        return "%s/%s:%d/%s".formatted(node, address(node), cluster.peerPort(node), url(node));
    }

    /** The rules match the destination port, so responses on connections in the other direction pass. */
    @Override
    public void block(List<Link> links, Policy policy) {
        var verdict = switch (policy) {
            case DROP -> "drop";
            case REJECT -> "reject with tcp reset";
        };
        for (var link : links) {
            filter(
                    link.to(),
                    "ip saddr %s tcp dport { %d, %d } %s"
                            .formatted(
                                    address(link.from()),
                                    cluster.peerPort(link.to()),
                                    url(link.to()).getPort(),
                                    verdict));
        }
    }

    /** Adds a rule of nftables for the packets that reach the node's host. */
    public void filter(String node, String rule) {
        runAt(node, "nft", """
                add table ip filter
                add chain ip filter input { type filter hook input priority 0; }
                add rule ip filter input %s
                """.formatted(rule));
    }

    @Override
    public void unblockAll() {
        namespaces.keySet().forEach(node -> runAt(node, "nft", "flush ruleset"));
    }

    @Override
    public void close() {
        namespaces.values().forEach(Process::destroy);
        IP.run("link", "delete", BRIDGE);
    }
}
