package io.holdfast.raft.peer;

import io.holdfast.cluster.ClusterNode;
import io.holdfast.nodes.NodeCommand.Enlist;
import io.holdfast.nodes.NodeRecord;
import io.holdfast.raft.config.ClusterProperties;
import io.holdfast.raft.config.ConfigurationRefusedException;
import io.holdfast.raft.config.NodeProperties;
import io.holdfast.raft.transport.PeerAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.jspecify.annotations.Nullable;

/**
 * The nodes known from configuration or the node registry, the only source of their addresses, and the relation between node names
 * and Raft peer ids. A founder's peer id is its node name; a node that joins later, or lost its disk, gets {@code
 * node.incarnation}, a peer id that no Raft configuration has contained before.
 */
public final class PeerDirectory {

    private static final char INCARNATION_MARK = '.';

    private final ClusterNode self;
    private final Map<String, ClusterNode> configured;
    private final List<String> joinAddresses;
    private final List<String> discoverAddresses;
    private final Set<String> memberHints = ConcurrentHashMap.newKeySet();
    private final Map<String, RaftPeer> announced = new ConcurrentHashMap<>();

    /** The configured nodes, overridden by the registry. */
    private volatile Map<String, ClusterNode> registered;

    /** The registered nodes at their announced addresses. */
    private volatile Map<String, ClusterNode> byNode;

    private volatile boolean hasRegisteredPeers;

    private PeerDirectory(ClusterNode self, Map<String, ClusterNode> configured, ClusterProperties cluster) {
        this.self = self;
        this.configured = configured;
        this.joinAddresses = cluster.join();
        this.discoverAddresses = cluster.discover();
        this.registered = configured;
        this.byNode = configured;
    }

    /** Reads the properties; throws an exception that suggests a valid value if they are invalid. */
    public static PeerDirectory of(NodeProperties node, ClusterProperties cluster, int httpPort) {
        var byNode = new LinkedHashMap<String, ClusterNode>();
        for (var text : cluster.members()) {
            var clusterNode = parse(text.strip());
            if (byNode.put(clusterNode.node(), clusterNode) != null) {
                throw new ConfigurationRefusedException(
                        "holdfast.cluster.members names " + clusterNode.node() + " twice; list each node once");
            }
        }
        if (byNode.isEmpty()) {
            int port = node.peerPort() == 0 ? 7080 : node.peerPort();
            var client = URI.create("http://127.0.0.1:" + httpPort);
            byNode.put(node.id(), new ClusterNode(node.id(), node.id(), "127.0.0.1:" + port, client));
        }
        var self = byNode.get(node.id());
        if (self == null) {
            throw new ConfigurationRefusedException("holdfast.cluster.members has no entry for this node, " + node.id()
                    + "; add one such as " + node.id() + "/127.0.0.1:7080/http://127.0.0.1:8080");
        }
        cluster.join().forEach(address -> checkAddress("join", address));
        cluster.discover().forEach(address -> checkAddress("discover", address));
        if (!cluster.join().isEmpty() && (cluster.members().size() != 1)) {
            throw new ConfigurationRefusedException(
                    "with holdfast.cluster.join, holdfast.cluster.members must list only"
                            + " this node; set it to its own entry, such as " + node.id()
                            + "/10.0.0.4:7080/http://10.0.0.4:8080");
        }
        return new PeerDirectory(self, Map.copyOf(byNode), cluster);
    }

    private static void checkAddress(String property, String address) {
        try {
            PeerAddress.parse(address);
        } catch (IllegalArgumentException e) {
            throw new ConfigurationRefusedException(
                    "holdfast.cluster." + property + " has '" + address
                            + "'; list the PEER_HOST:PEER_PORT of nodes of the cluster, for example 10.0.0.1:7080,10.0.0.2:7080");
        }
    }

    /** Updates the directory from the node registry, which overrides configuration, except for this node itself. */
    public synchronized void learn(List<NodeRecord> rows) {
        var known = new TreeMap<>(configured);
        for (var row : rows) {
            if (row.node().equals(self.node())) {
                continue;
            }
            if (row.standing() == NodeRecord.Status.REMOVED) {
                known.remove(row.node());
                announced.values().removeIf(peer -> peer.getId().toString().equals(row.peer()));
            } else {
                var place = row.place();
                known.put(
                        row.node(),
                        new ClusterNode(
                                row.node(),
                                row.peer(),
                                place.address(),
                                URI.create(place.client()),
                                URI.create(place.forward())));
            }
        }
        registered = known;
        applyAnnouncements();
        hasRegisteredPeers = !rows.isEmpty() && known.size() > 1;
    }

    /** Records the address that a peer has stated itself. Unlike a change of the registry, this needs no majority. */
    public synchronized void announce(String peer, String address) {
        if (!nodeOf(peer).equals(self.node()) && !address.equals(announcedAddress(peer, ""))) {
            announced.put(nodeOf(peer), peer(peer, address));
            applyAnnouncements();
        }
    }

    /** The announced addresses, by peer id. */
    public Map<String, String> announcements() {
        return announced.values().stream()
                .collect(Collectors.toMap(peer -> peer.getId().toString(), RaftPeer::getAddress));
    }

    private void applyAnnouncements() {
        var known = new TreeMap<>(registered);
        known.replaceAll((node, one) -> new ClusterNode(
                node, one.peer(), announcedAddress(one.peer(), one.address()), one.client(), one.forward()));
        byNode = known;
    }

    private String announcedAddress(String peer, String otherwise) {
        var latest = announced.get(nodeOf(peer));
        return latest != null && latest.getId().toString().equals(peer) ? latest.getAddress() : otherwise;
    }

    /** The current address of a group's member. Its Raft configuration has only the one at which it was added. */
    public String addressOf(RaftPeer member) {
        var peer = member.getId().toString();
        var known = byNode.get(nodeOf(peer));
        return known != null && known.peer().equals(peer)
                ? known.address()
                : announcedAddress(peer, member.getAddress());
    }

    /** The addresses of other nodes from all sources, including those that a more recent source has overridden. */
    public Set<String> allAddresses() {
        var addresses = new LinkedHashSet<>(configuredAddresses());
        addresses.addAll(memberHints);
        addresses.addAll(announcements().values());
        registered.values().forEach(node -> addresses.add(node.address()));
        addresses.remove(self.address());
        return addresses;
    }

    /** Whether the configuration expects this node, which has not been removed, or any member at this address. */
    public boolean isListed(String node, String address) {
        var entry = configured.get(node);
        return (entry != null && entry.address().equals(address) && byNode.containsKey(node))
                || joinAddresses.contains(address)
                || discoverAddresses.contains(address);
    }

    /** Whether this node is configured to join an existing cluster, so that it never forms one. */
    public boolean joins() {
        return !joinAddresses.isEmpty();
    }

    /** Notes the address of a member of this node's cluster that neither configuration nor registry may have. */
    public void hint(String address) {
        memberHints.add(address);
    }

    /** Whether this node has a {@linkplain #hint hint} that its cluster exists. */
    public boolean hasHints() {
        return !memberHints.isEmpty();
    }

    /** The addresses at which other members may answer. Guesses are omitted once the registry has named another node. */
    public List<String> contactAddresses() {
        var contactAddresses = new LinkedHashSet<String>();
        others().forEach(other -> contactAddresses.add(other.address()));
        contactAddresses.addAll(joinAddresses);
        if (!hasRegisteredPeers) {
            contactAddresses.addAll(memberHints);
            contactAddresses.addAll(discoverAddresses);
        }
        contactAddresses.remove(self.address());
        return List.copyOf(contactAddresses);
    }

    private static ClusterNode parse(String text) {
        var parts = text.split("/", 3);
        try {
            if (parts.length == 3 && !parts[0].isEmpty()) {
                PeerAddress.parse(parts[1]);
                var urls = parts[2].split("\\|", 2);
                return new ClusterNode(parts[0], parts[0], parts[1], url(urls[0]), url(urls[urls.length - 1]));
            }
        } catch (URISyntaxException | IllegalArgumentException e) {
            throw refused(text);
        }
        throw refused(text);
    }

    private static URI url(String text) throws URISyntaxException {
        var url = new URI(text.replaceFirst("/+$", ""));
        if (url.getHost() == null || url.getScheme() == null) {
            throw new IllegalArgumentException("not a URL: " + text);
        }
        return url;
    }

    private static ConfigurationRefusedException refused(String text) {
        return new ConfigurationRefusedException(
                "holdfast.cluster.members has '" + text
                        + "'; use the form ID/PEER_HOST:PEER_PORT/CLIENT_URL, for example n1/10.0.0.1:7080/http://10.0.0.1:8080");
    }

    public ClusterNode self() {
        return self;
    }

    /** All peer addresses in the configuration, including this node's own. */
    List<String> configuredAddresses() {
        var configuredAddresses = new ArrayList<>(joinAddresses);
        configuredAddresses.addAll(discoverAddresses);
        configured.values().forEach(clusterNode -> configuredAddresses.add(clusterNode.address()));
        return List.copyOf(configuredAddresses);
    }

    public List<ClusterNode> others() {
        return byNode.values().stream()
                .filter(clusterNode -> !clusterNode.node().equals(self.node()))
                .sorted(Comparator.comparing(ClusterNode::node))
                .toList();
    }

    public @Nullable ClusterNode node(String node) {
        return byNode.get(node);
    }

    /** The node that a Raft peer belongs to. */
    public static String nodeOf(String peer) {
        int mark = peer.indexOf(INCARNATION_MARK);
        return mark < 0 ? peer : peer.substring(0, mark);
    }

    public static String incarnation(String node, String suffix) {
        return node + INCARNATION_MARK + suffix;
    }

    /** The node of a Raft peer, under that peer id; null if the node is unknown. */
    public @Nullable ClusterNode nodeOfPeer(@Nullable RaftPeerId peer) {
        if (peer == null) {
            return null;
        }
        var clusterNode = byNode.get(nodeOf(peer.toString()));
        return clusterNode == null
                ? null
                : new ClusterNode(
                        clusterNode.node(),
                        peer.toString(),
                        announcedAddress(peer.toString(), clusterNode.address()),
                        clusterNode.client(),
                        clusterNode.forward());
    }

    /** The Raft peer of a founder. */
    public RaftPeer founder(String node) {
        var clusterNode = byNode.get(node);
        if (clusterNode == null) {
            throw new IllegalArgumentException("holdfast.cluster.members does not name " + node);
        }
        return peer(node, clusterNode.address());
    }

    public static RaftPeer peer(String peer, String address) {
        return RaftPeer.newBuilder()
                .setId(RaftPeerId.valueOf(peer))
                .setAddress(address)
                .build();
    }

    /** This node's own entry for the node registry. */
    public Enlist place(String peer) {
        return new Enlist(
                self.node(),
                peer,
                self.address(),
                self.client().toString(),
                self.forward().toString());
    }
}
