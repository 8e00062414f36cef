package io.holdfast.architecture;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Which package may import which: the table of docs/architecture.md. Below {@code root}, so that the rules can be tried on
 * packages that were made to break them.
 *
 * <p>A primitive is a folder with a {@code ...Primitive} in it or in a folder below it, and needs no line here: it may
 * import {@code core}. Below it may stand, by these names, state machines ({@code shard}, {@code partition},
 * {@code catalog}) and a protocol, all as pure as itself; {@code access}, a port of its own; {@code coherence} between that
 * and the other nodes; and its {@code web} and {@code redis}.
 */
final class Packages {

    /** Sessions are a primitive that the replica knows: commands are made in their name. */
    static final String SESSION = "session";

    /** The nodes of the cluster are a primitive that consensus itself knows, as it is about its peers. */
    static final String NODES = "nodes";

    /** What a primitive has beside its own folder: its HTTP API, and what of it is kept in Redis. */
    private static final String WEB = ".web";

    private static final String REDIS = ".redis";
    private static final String ACCESS = ".access";
    private static final String COHERENCE = ".coherence";

    /** The state machines of a primitive that has several, and a protocol. */
    private static final List<String> PURE_PARTS = List.of(".shard", ".partition", ".catalog", ".protocol");

    /** Besides the primitives. */
    private static final Set<String> PURE = Set.of("core", "replica", "placement");

    /** What the HTTP API of a primitive is made with. What assembles the server is for nobody else. */
    private static final Set<String> WEB_PARTS = Set.of("web", "web.event", "web.openapi", "web.routing");

    /** From the bottom up: each may import those before it, and nobody else may import any. */
    private static final List<String> RAFT_LAYERS = List.of(
            "raft.config",
            "raft.storage",
            "raft.transport",
            "raft.peer",
            "raft.log",
            "raft.ratis",
            "raft.group",
            "raft.membership",
            "raft.backup",
            "raft");

    private static final Set<String> BELOW_RAFT =
            Set.of("core", SESSION, NODES, "replica", "wire", "store", "cluster", "placement", "tls", "backup");

    private static final Map<String, Set<String>> MAY_IMPORT = Map.ofEntries(
            Map.entry("core", Set.of()),
            Map.entry(SESSION, Set.of("core")),
            Map.entry("replica", Set.of("core", SESSION)),
            Map.entry("wire", Set.of("core", SESSION, "replica")),
            Map.entry("store", Set.of("core")),
            Map.entry("cluster", Set.of("core")),
            Map.entry("placement", Set.of()),
            Map.entry("tls", Set.of()),
            Map.entry("backup", Set.of()),
            Map.entry("web", Set.of("core", "cluster")),
            Map.entry("web.routing", Set.of("core", "cluster", "web")),
            Map.entry("web.event", Set.of("core", "cluster", "web", "web.routing")),
            Map.entry("web.openapi", Set.of("web", "web.event", "web.routing")),
            Map.entry("web.server", Set.of("core", "cluster", "tls", "web", "web.event", "web.openapi", "web.routing")),
            Map.entry("security", Set.of("core", "cluster", "web", "web.routing")),
            Map.entry("actuator", Set.of("core", "cluster")));

    private final String root;
    private final Set<String> primitives = new TreeSet<>();
    private final Map<String, Integer> names = new TreeMap<>();

    Packages(String root, JavaClasses classes) {
        this.root = root;
        for (var type : classes) {
            var folder = folder(type);
            if (type.isTopLevelClass() && !type.getSimpleName().equals("package-info")) {
                names.merge(type.getSimpleName(), 1, Integer::sum);
            }
            if (folder != null && type.getSimpleName().endsWith("Primitive")) {
                primitives.add(owner(folder));
            }
        }
        primitives.remove("core");
    }

    String root() {
        return root;
    }

    /** The class's package below the root; empty for the root itself, null outside. */
    @Nullable
    String folder(JavaClass type) {
        var name = type.getPackageName();
        if (name.equals(root)) {
            return "";
        }
        return name.startsWith(root + ".") ? name.substring(root.length() + 1) : null;
    }

    /** How many top-level classes have this simple name. */
    int classesCalled(String name) {
        return names.getOrDefault(name, 0);
    }

    /** Sessions included. */
    Set<String> primitives() {
        return primitives;
    }

    boolean isPure(JavaClass type) {
        var folder = folder(type);
        return folder != null
                && (PURE.contains(folder) || primitives.contains(folder) || isPurePartOfPrimitive(folder));
    }

    private boolean isPurePartOfPrimitive(String folder) {
        return primitives.contains(owner(folder))
                && PURE_PARTS.contains(folder.substring(owner(folder).length()));
    }

    /** The folder right below the root. */
    static String owner(String folder) {
        return folder.replaceFirst("\\..*", "");
    }

    /** Where nothing but what Spring or a test finds by itself may live: nobody imports it. */
    boolean isLeaf(JavaClass type) {
        var folder = folder(type);
        return folder != null
                && (folder.endsWith(WEB)
                        || folder.endsWith(REDIS)
                        || folder.endsWith(COHERENCE)
                        || Set.of("raft", "actuator", "security").contains(folder));
    }

    /** What classes of the folder may import besides their own folder; null where the folder has no place. */
    @Nullable
    Set<String> mayImport(String folder) {
        var listed = MAY_IMPORT.get(folder);
        if (listed != null) {
            return listed;
        }
        return RAFT_LAYERS.contains(folder) ? ofRaft(folder) : ofPrimitive(folder);
    }

    private static Set<String> ofRaft(String layer) {
        var below = new TreeSet<>(BELOW_RAFT);
        below.addAll(RAFT_LAYERS.subList(0, RAFT_LAYERS.indexOf(layer)));
        return below;
    }

    private @Nullable Set<String> ofPrimitive(String folder) {
        if (primitives.contains(folder)) {
            return Set.of("core");
        }
        var owner = owner(folder);
        if (!primitives.contains(owner)) {
            return null;
        }
        var part = folder.substring(owner.length());
        if (PURE_PARTS.contains(part)) {
            return Set.of("core", owner);
        }
        var parts = new TreeSet<>(Set.of("core", "cluster", "placement", owner));
        switch (part) {
            case ACCESS -> {
                // needs nothing else
            }
            case COHERENCE -> {
                parts.addAll(Set.of("wire", owner + ACCESS));
                PURE_PARTS.forEach(pure -> parts.add(owner + pure));
            }
            case WEB -> {
                parts.addAll(WEB_PARTS);
                parts.add(owner + ACCESS);
                PURE_PARTS.forEach(pure -> parts.add(owner + pure));
            }
            case REDIS -> parts.addAll(Set.of(SESSION, owner + ACCESS, owner + ".catalog"));
            default -> {
                return null;
            }
        }
        return parts;
    }

    /** The table with the primitives that were found. */
    Map<String, Set<String>> table() {
        var table = new TreeMap<>(MAY_IMPORT);
        RAFT_LAYERS.forEach(layer -> table.put(layer, ofRaft(layer)));
        for (var primitive : primitives) {
            var parts = Stream.concat(Stream.of("", ACCESS, COHERENCE, WEB, REDIS), PURE_PARTS.stream());
            parts.forEach(part -> {
                var may = ofPrimitive(primitive + part);
                if (may != null) {
                    table.putIfAbsent(primitive + part, may);
                }
            });
        }
        return table;
    }
}
