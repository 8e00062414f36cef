package io.holdfast.docs;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The shell examples of the documentation, and which of them {@link DocumentedCommandsIT} cannot run. */
final class DocumentedCommands {

    /** Examples for the client commands that have none in the documentation. */
    static final Path LAUNCHER = Path.of("src", "test", "resources", "documentation", "launcher.md");

    private static final String CONTAINERS =
            "needs a container engine: .ci/run builds the image, and runs it alone and with Compose";
    private static final String KUBERNETES =
            "needs Kubernetes: KubernetesOverlaysTest renders and checks the objects that are applied";
    private static final String FOREIGN_NODE = "removes a node that Compose has added";
    private static final String KEYS = "needs a cluster with authentication: KeysIT";
    private static final String MIRROR = "needs a Redis with the queues of another cluster: MirrorIT";

    /** Prefixes of the commands that are skipped, each with the reason. */
    static final Map<String, String> NOT_RUN = notRun();

    /** The sections in reading order. Pages that add or remove nodes run after those that expect three nodes. */
    private static final List<String> SECTIONS = List.of("start", "guides", "reference", "operate", "internals");

    private DocumentedCommands() {}

    private static Map<String, String> notRun() {
        var reasons = new LinkedHashMap<String, String>();
        reasons.put("./mvnw ", "runs these tests");
        reasons.put(".ci/run", "runs these tests");
        reasons.put("./holdfast demo", "starts a cluster of its own: DemoIT");
        reasons.put("./holdfast down", "stops the cluster of the other examples: LauncherIT");
        reasons.put("./holdfast stop n2 && ./holdfast wipe n2 ", "takes long, and LauncherIT does the same");
        reasons.put(
                "./holdfast bench",
                "takes minutes: BenchmarkIT measures for seconds, and BenchTest reads these options");
        reasons.put("./holdfast prove", "takes minutes to a night: what it runs are tests");
        reasons.put("python3 tools/packages/record", "adds a release to the checkout");
        reasons.put("npm run format ", "changes the checkout; ConsoleSourcesIT checks the same format");
        reasons.put("promtool test rules ", "needs Prometheus' tool: MonitoringFilesTest");
        reasons.put("docker ", CONTAINERS);
        reasons.put("curl -s -X DELETE http://127.0.0.1:8081/api/v1/cluster/nodes/64e5a6cf1460", FOREIGN_NODE);
        reasons.put("kubectl ", KUBERNETES);
        reasons.put("for pod in holdfast-0 ", KUBERNETES);
        reasons.put("holdfast node remove n4 ", "repeats the line above it");
        reasons.put("HOLDFAST_SECURITY_AUTHENTICATION=required ./holdfast up", KEYS);
        reasons.put("HOLDFAST_KEY=hf_... ./holdfast lock ", KEYS);
        reasons.put("./holdfast audit verify ", KEYS);
        reasons.put("./holdfast restore", MIRROR);
        reasons.put("./holdfast backup save --from-disk ", "needs a stopped node: DamagedReplicaTrial");
        reasons.put("touch /var/lib/holdfast/accept-disk", "needs a node that waits for its peers: OutdatedDiskTest");
        reasons.put("java -jar openapi-generator-cli.jar ", "needs the generator: GeneratedClientsIT");
        reasons.put("java -jar holdfast.jar --holdfast.", "starts another cluster: PlainJarIT, ClusterBackupIT");
        reasons.put("java -jar target/holdfast.jar disposable", "runs until it is stopped: DisposableNodeIT");
        reasons.put("./holdfast backup restore ", "replaces the cluster of the other examples: ClusterBackupIT");
        return reasons;
    }

    /** {@code OverlayProceduresIT}, {@code CertificateRenewalTest} and {@code .ci/check-image} run their own pages. */
    static boolean runs(ShellExample example) {
        return !example.page().startsWith("k8s")
                && !example.page().equals(Path.of("README.md"))
                && !example.page().equals(Path.of("docs", "start", "demo.md"))
                && !example.page().endsWith("certificates.md")
                && NOT_RUN.keySet().stream().noneMatch(example.command()::startsWith);
    }

    /** The examples by page, in reading order. Pages without examples are omitted. */
    static Map<Path, List<ShellExample>> byPage() throws IOException {
        var found = new LinkedHashMap<Path, List<ShellExample>>();
        for (var page : pages()) {
            var examples = ShellExample.of(page);
            if (!examples.isEmpty()) {
                found.put(page, examples);
            }
        }
        return found;
    }

    private static int section(Path page) {
        return SECTIONS.indexOf(page.getName(1).toString());
    }

    static List<Path> pages() throws IOException {
        return Stream.of(
                        Stream.of(Path.of("README.md"), Path.of("CONTRIBUTING.md"), Path.of("k8s", "README.md")),
                        ProjectFiles.under("docs").stream()
                                .filter(page -> page.toString().endsWith(".md") && !page.startsWith("docs/site"))
                                .sorted(Comparator.comparing(DocumentedCommands::section)
                                        .thenComparing(Path::toString)),
                        Stream.of(LAUNCHER))
                .flatMap(pages -> pages)
                .toList();
    }
}
