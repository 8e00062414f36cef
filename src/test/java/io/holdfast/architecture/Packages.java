package io.holdfast.architecture;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The import table of docs/internals/architecture.md. Packages are relative to {@code root}, so that the rules can
 * also run against deliberate violations.
 *
 * <p>A primitive is a package with a {@code ...Primitive} class in it or in a subpackage. It needs no entry here, and
 * may import {@code core}. Its allowed subpackages are {@code shard}, {@code partition}, {@code catalog} and {@code
 * protocol}, which are pure; {@code access}, its own port; {@code coherence}, which connects that port to other nodes;
 * {@code service}, its application layer; {@code web}; and {@code redis}.
 */
final class Packages implements SliceAssignment {

    /** The replica may depend on sessions, because commands run on their behalf. */
    static final String SESSION = "session";

    /** The Raft layer may depend on the nodes primitive, which describes its peers. */
    static final String NODES = "nodes";

    /** Suffixes of a primitive's impure subpackages. */
    private static final String WEB = ".web";

    private static final String SERVICE = ".service";
    private static final String REDIS = ".redis";
    private static final String ACCESS = ".access";
    private static final String COHERENCE = ".coherence";

    /** Suffixes of a primitive's pure subpackages, which contain state machines or a protocol. */
    private static final List<String> PURE_PARTS = List.of(".shard", ".partition", ".catalog", ".protocol");

    /** Pure packages other than the primitives. */
    private static final Set<String> PURE = Set.of("core", "replica", "placement");

    /** The web packages that a primitive's HTTP API may import; {@code web.server} is not among them. */
    private static final Set<String> WEB_PARTS =
            Set.of("web", "web.event", "web.history", "web.json", "web.openapi", "web.routing", "web.ticket");

    /** The layers, lowest first. Each may import only those listed before it. */
    private static final List<String> RAFT_LAYERS = List.of(
            "raft.config",
            "raft.storage",
            "raft.transport",
            "raft.peer",
            "raft.log",
            "raft.ratis",
            "raft.group",
            "raft.plan",
            "raft.membership",
            "raft.health",
            "raft.backup",
            "raft.verify",
            "raft");

    private static final Set<String> BELOW_RAFT = Set.of(
            "core", SESSION, NODES, "replica", "wire", "disk", "cluster", "placement", "security.tls", "archive");

    private static final Map<String, Set<String>> MAY_IMPORT = Map.ofEntries(
            Map.entry("", Set.of("cluster", "startup")),
            Map.entry(
                    "startup",
                    Set.of(
                            "core",
                            SESSION,
                            NODES,
                            "cluster",
                            "disk",
                            "raft.config",
                            "raft.transport",
                            "raft.peer",
                            "raft.backup")),
            Map.entry("core", Set.of()),
            Map.entry(SESSION, Set.of("core")),
            Map.entry("replica", Set.of("core", SESSION)),
            Map.entry("wire", Set.of("core", SESSION, "replica")),
            Map.entry("files", Set.of()),
            Map.entry("disk", Set.of("core", "files")),
            Map.entry("concurrent", Set.of()),
            Map.entry("diagnosis", Set.of("core")),
            Map.entry("runtime", Set.of("concurrent")),
            Map.entry("cluster", Set.of("core", "concurrent", "diagnosis", "files", "runtime")),
            Map.entry("cluster.load", Set.of("core", "cluster")),
            Map.entry("placement", Set.of()),
            Map.entry("security.tls", Set.of()),
            Map.entry("redis", Set.of()),
            Map.entry("archive", Set.of()),
            Map.entry("web", Set.of("core", "cluster")),
            Map.entry("web.json", Set.of("core", "cluster", "web")),
            Map.entry("web.load", Set.of("core", "cluster", "web")),
            Map.entry("web.routing", Set.of("core", "cluster", "web", "web.json", "web.load")),
            Map.entry("web.ticket", Set.of("core", "cluster", "web", "web.routing")),
            Map.entry("web.event", Set.of("core", "cluster", "web", "web.routing", "web.ticket")),
            Map.entry("web.openapi", Set.of("web", "web.event", "web.routing")),
            Map.entry("web.history", Set.of("core", "cluster", "web", "web.openapi")),
            Map.entry("web.diagnosis", Set.of("core", "cluster", "web", "web.openapi")),
            Map.entry("web.admin", Set.of("core", "cluster", "web", "web.json", "web.openapi", "web.routing")),
            Map.entry(
                    "web.server",
                    Set.of(
                            "core",
                            "cluster",
                            "security.tls",
                            "web",
                            "web.event",
                            "web.json",
                            "web.load",
                            "web.openapi",
                            "web.routing",
                            "web.ticket")),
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

    @Override
    public SliceIdentifier getIdentifierOf(JavaClass type) {
        var folder = folder(type);
        return folder == null || folder.isEmpty() ? SliceIdentifier.ignore() : SliceIdentifier.of(owner(folder));
    }

    @Override
    public String getDescription() {
        return "the packages below " + root;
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

    /** Returns all primitives, including sessions. */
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

    /** Returns the name of the package directly below the root, or that of a subpackage of security, which stands alone. */
    static String owner(String folder) {
        return folder.replaceFirst("^((security\\.)?[^.]*).*", "$1");
    }

    /** Whether the class is in a package that no other package imports. */
    boolean isLeaf(JavaClass type) {
        var folder = folder(type);
        return folder != null
                && (folder.endsWith(WEB)
                        || folder.endsWith(REDIS)
                        || folder.endsWith(COHERENCE)
                        || Set.of("raft", "actuator", "security").contains(folder));
    }

    /** The other packages that this package may import; null if it is not in the table. */
    @Nullable
    Set<String> mayImport(String folder) {
        var declared = declaredImports(folder);
        return declared == null || !declared.contains("cluster")
                ? declared
                : Stream.concat(
                                declared.stream(),
                                Stream.of("cluster.load", "concurrent", "diagnosis", "files", "runtime"))
                        .collect(Collectors.toSet());
    }

    private @Nullable Set<String> declaredImports(String folder) {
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
                // no additional imports are allowed
            }
            case COHERENCE -> {
                parts.addAll(Set.of("wire", owner + ACCESS));
                PURE_PARTS.forEach(pure -> parts.add(owner + pure));
            }
            case SERVICE -> {
                parts.addAll(Set.of("web", "web.routing", owner + ACCESS));
                PURE_PARTS.forEach(pure -> parts.add(owner + pure));
            }
            case WEB -> {
                parts.addAll(WEB_PARTS);
                parts.addAll(Set.of(owner + ACCESS, owner + SERVICE));
                PURE_PARTS.forEach(pure -> parts.add(owner + pure));
            }
            case REDIS -> parts.addAll(Set.of(SESSION, "redis", owner + ACCESS, owner + ".catalog"));
            default -> {
                return null;
            }
        }
        return parts;
    }

    /** Returns the import table, including entries for the discovered primitives. */
    Map<String, Set<String>> table() {
        var table = new TreeMap<>(MAY_IMPORT);
        RAFT_LAYERS.forEach(layer -> table.put(layer, ofRaft(layer)));
        for (var primitive : primitives) {
            var parts = Stream.concat(Stream.of("", ACCESS, COHERENCE, SERVICE, WEB, REDIS), PURE_PARTS.stream());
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
