package io.holdfast.cli.local;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The nodes and settings of the local cluster, as stored in {@code .holdfast/cluster}. An existing cluster keeps the
 * settings that it was created with; a new one takes them from the environment.
 */
final class ClusterFile {

    private final Path file;
    private final int httpBase;
    private final int peerBase;
    private final List<String> joined;
    private final List<String> removed;
    private int founders;
    private String dataGroups;
    private String authentication;

    ClusterFile(Path state, Variables variables) throws IOException {
        file = state.resolve("cluster");
        var stored = new Properties();
        if (Files.exists(file)) {
            try (var reader = Files.newBufferedReader(file)) {
                stored.load(reader);
            }
        }
        httpBase = base(stored.getProperty("http-base", ""), variables, "HOLDFAST_HTTP_BASE", 8080);
        peerBase = base(stored.getProperty("peer-base", ""), variables, "HOLDFAST_PEER_BASE", 7080);
        founders = Variables.parseNumber("the number of nodes in .holdfast/cluster", stored.getProperty("nodes", "0"));
        joined = names(stored.getProperty("joined", ""));
        removed = names(stored.getProperty("removed", ""));
        dataGroups = stored.getProperty("data-groups", "");
        authentication = stored.getProperty("authentication", "");
    }

    private static int base(String stored, Variables variables, String name, int otherwise) {
        return stored.isEmpty() ? variables.number(name, otherwise) : Variables.parseNumber(name, stored);
    }

    private static List<String> names(String list) {
        return new ArrayList<>(list.isBlank() ? List.of() : List.of(list.strip().split(" +")));
    }

    /** Replaces the file atomically, because commands that change nothing read it without the lock. */
    void save() throws IOException {
        var text = String.join(
                "\n",
                "nodes=" + founders,
                "http-base=" + httpBase,
                "peer-base=" + peerBase,
                "joined=" + String.join(" ", joined),
                "removed=" + String.join(" ", removed),
                "data-groups=" + dataGroups,
                "authentication=" + authentication);
        var written = Files.writeString(file.resolveSibling("cluster.new"), text + "\n");
        Files.move(written, file, StandardCopyOption.ATOMIC_MOVE);
    }

    LocalNode node(String name) {
        int number = numberOf(name);
        return new LocalNode(name, file.resolveSibling(name), httpBase + number, peerBase + number);
    }

    /** The nodes that formed the cluster, including removed ones. */
    List<LocalNode> founders() {
        return IntStream.rangeClosed(1, founders).mapToObj(i -> node("n" + i)).toList();
    }

    boolean hasGrown() {
        return !joined.isEmpty();
    }

    List<LocalNode> members() {
        return Stream.concat(founders().stream(), joined.stream().map(this::node))
                .filter(node -> !removed.contains(node.name()))
                .toList();
    }

    /** The next node to join. Names are never reused. */
    LocalNode nextNode() {
        return node("n" + (joined.stream().mapToInt(ClusterFile::numberOf).reduce(founders, Math::max) + 1));
    }

    private static int numberOf(String name) {
        return Variables.parseNumber("the number of a node in .holdfast/cluster", name.substring(1));
    }

    void setFounders(int count) {
        founders = count;
    }

    void add(LocalNode node) {
        joined.add(node.name());
    }

    void remove(LocalNode node) {
        removed.add(node.name());
    }

    /** Empty for a cluster of an earlier version, which uses the server's default. */
    String dataGroups() {
        return dataGroups;
    }

    void setDataGroups(int count) {
        dataGroups = Integer.toString(count);
    }

    String authentication() {
        return authentication;
    }

    void setAuthentication(String mode) {
        authentication = mode;
    }
}
