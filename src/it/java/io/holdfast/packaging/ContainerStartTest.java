package io.holdfast.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the settings that the container's start script passes to the server for different host names. */
@DisabledOnOs(OS.WINDOWS)
class ContainerStartTest {

    private static final String PODS = "holdfast-0/holdfast-0.peers:7080/https://holdfast-0.peers:8080,"
            + "holdfast-1/holdfast-1.peers:7080/https://holdfast-1.peers:8080";
    private static final String SERVICES =
            "n1/n1:7080/http://127.0.0.1:8081|http://n1:8080,  n2/n2:7080/http://127.0.0.1:8082|http://n2:8080";

    @TempDir
    private Path programs;

    private final Map<String, String> given = new HashMap<>();

    /** Replaces the JVM with a script that prints its settings. */
    @BeforeEach
    void install() throws IOException {
        install("java", "env | grep ^HOLDFAST_");
    }

    private void install(String program, String line) throws IOException {
        var file = Files.writeString(programs.resolve(program), "#!/bin/sh\n" + line + "\n");
        assertThat(file.toFile().setExecutable(true)).isTrue();
    }

    @Test
    void founderKeepsItsEnvironment() throws Exception {
        given.put("HOLDFAST_NODE_ID", "holdfast-1");
        given.put("HOLDFAST_CLUSTER_MEMBERS", PODS);

        assertThat(startedOn("holdfast-1")).isEqualTo(given);
    }

    @Test
    void unlistedPodJoinsThroughTheListedMembers() throws Exception {
        given.put("HOLDFAST_NODE_ID", "holdfast-3");
        given.put("HOLDFAST_NODE_HOST", "holdfast-3.peers");
        given.put("HOLDFAST_NODE_DATA_DIR", "/data/holdfast");
        given.put("HOLDFAST_CLUSTER_MEMBERS", PODS);

        assertThat(startedOn("holdfast-3"))
                .containsEntry("HOLDFAST_CLUSTER_JOIN", "holdfast-0.peers:7080,holdfast-1.peers:7080")
                .containsEntry(
                        "HOLDFAST_CLUSTER_MEMBERS", "holdfast-3/holdfast-3.peers:7080/https://holdfast-3.peers:8080")
                .containsEntry("HOLDFAST_NODE_DATA_DIR", "/data/holdfast");
    }

    @ParameterizedTest
    @CsvSource({"n0, true, '', n1:7080", "n0, false, '',", "n0, true, backup.tar,", "n1, true, '', n0:7080"})
    void soleFounderOfAFormedClusterJoinsUnlessItRestores(String host, String formed, String restore, String join)
            throws Exception {
        given.put("HOLDFAST_NODE_ID", host);
        given.put("HOLDFAST_CLUSTER_MEMBERS", "n0/n0:7080/http://n0:8080");
        given.put("HOLDFAST_CLUSTER_DISCOVER", "n1:7080");
        given.put("HOLDFAST_CLUSTER_FORMED", formed);
        given.put("HOLDFAST_RESTORE", restore);

        var settings = startedOn(host);

        assertThat(settings).containsKey("HOLDFAST_NODE_ID").doesNotContainKey("HOLDFAST_CLUSTER_FORMED");
        assertThat(settings.get("HOLDFAST_CLUSTER_JOIN")).isEqualTo(join);
    }

    @Test
    void formedIsRefusedWithSeveralFounders() throws Exception {
        given.put("HOLDFAST_CLUSTER_MEMBERS", PODS);
        given.put("HOLDFAST_CLUSTER_DISCOVER", "holdfast-2.peers:7080");
        given.put("HOLDFAST_CLUSTER_FORMED", "true");

        assertThat(startedOn("holdfast-0")).isEmpty();
        assertThat(programs.resolve("output")).content().contains("requires a single founder");
    }

    @Test
    void nodeIdDefaultsToTheHostName() throws Exception {
        given.put("HOLDFAST_NODE_DATA_DIR", "/data");
        given.put("HOLDFAST_CLUSTER_MEMBERS", SERVICES);

        assertThat(startedOn("0a1b2c3d4e5f"))
                .containsEntry("HOLDFAST_NODE_ID", "0a1b2c3d4e5f")
                .containsEntry("HOLDFAST_CLUSTER_JOIN", "n1:7080,n2:7080")
                .containsEntry("HOLDFAST_CLUSTER_MEMBERS", "0a1b2c3d4e5f/0a1b2c3d4e5f:7080/http://0a1b2c3d4e5f:8080")
                .containsEntry("HOLDFAST_NODE_DATA_DIR", "/data/0a1b2c3d4e5f");
    }

    /** Such a node id is probably a typo, so the script leaves it for the server to report. */
    @Test
    void unlistedNodeIdThatIsNotTheHostNameDoesNotJoin() throws Exception {
        given.put("HOLDFAST_NODE_ID", "n3");
        given.put("HOLDFAST_CLUSTER_MEMBERS", SERVICES);

        assertThat(startedOn("0a1b2c3d4e5f")).isEqualTo(given);
    }

    @Test
    void explicitJoinSettingIsLeftUnchanged() throws Exception {
        given.put("HOLDFAST_NODE_ID", "n4");
        given.put("HOLDFAST_CLUSTER_MEMBERS", "n4/n4:7080/http://n4:8080");
        given.put("HOLDFAST_CLUSTER_JOIN", "n1:7080");

        assertThat(startedOn("n4")).isEqualTo(given);
    }

    @Test
    void nodeWithoutAMemberListStartsStandalone() throws Exception {
        assertThat(startedOn("0a1b2c3d4e5f")).isEmpty();
    }

    @Test
    void devModeTrustsTheNetworkAndPrintsAWarning() throws Exception {
        assertThat(startedOn("0a1b2c3d4e5f", Path.of("docker", "start"), "dev"))
                .containsOnly(Map.entry("HOLDFAST_SECURITY_TRUSTED_NETWORK", "true"));
        assertThat(programs.resolve("output")).content().contains("anyone who can reach its port has full access");
    }

    @Test
    void devModeRejectsClusterSettings() throws Exception {
        given.put("HOLDFAST_CLUSTER_MEMBERS", SERVICES);

        assertThat(startedOn("n1", Path.of("docker", "start"), "dev")).isEmpty();
        assertThat(programs.resolve("output")).content().contains("dev runs a single node");
    }

    /** The JVM exits if its heap is too small for the objects in the AOT cache. */
    @Test
    void aotCacheIsSkippedIfTheHeapIsTooSmall() throws Exception {
        var image = Files.createDirectories(programs.resolve("image"));
        var bin = Files.createDirectory(image.resolve("bin"));
        for (var script : List.of("start", "memory")) {
            Files.copy(Path.of("docker", script), bin.resolve(script), StandardCopyOption.COPY_ATTRIBUTES);
        }
        Files.createFile(image.resolve("holdfast.aot"));
        given.put("HOLDFAST_JAVA_OPTS", "-Xms8m");
        var java = "case \"$*\" in *-Xms8m*AOTCache*) exit 1 ;; *-version*) exit ;; esac; echo \"HOLDFAST=$*\"";

        install("java", java);
        assertThat(startedOn("0a1b2c3d4e5f", bin.resolve("start")).get("HOLDFAST"))
                .contains("-Xms8m")
                .doesNotContain("AOTCache")
                .endsWith("-jar " + image.resolve("holdfast.jar"));

        given.put("HOLDFAST_JAVA_OPTS", "-Xms32m");
        assertThat(startedOn("0a1b2c3d4e5f", bin.resolve("start")).get("HOLDFAST"))
                .contains("-Xms32m", "-XX:AOTCache=" + image.resolve("holdfast.aot"));
    }

    /** In a small container the JVM defaults to the serial collector, whose full collections can cause elections. */
    @ParameterizedTest
    @CsvSource({"'', G1", "-XX:+UseSerialGC, Serial", "-XX:+UseZGC, The Z Garbage Collector"})
    void smallContainerUsesG1UnlessAnotherCollectorIsConfigured(String option, String collector) throws Exception {
        var java = ProcessHandle.current().info().command().orElseThrow();
        install("java", "exec '" + java + "' $(echo \"$*\" | sed 's/-jar .*//') -Xlog:gc -version");
        given.put("HOLDFAST_JAVA_OPTS", "-XX:ActiveProcessorCount=1 -Xmx64m " + option);

        startedOn("0a1b2c3d4e5f");

        assertThat(programs.resolve("output")).content().contains("Using " + collector);
    }

    private Map<String, String> startedOn(String host) throws Exception {
        return startedOn(host, Path.of("docker", "start"));
    }

    private Map<String, String> startedOn(String host, Path script, String... arguments) throws Exception {
        install("hostname", "echo " + host);
        var output = programs.resolve("output");
        var command = Stream.concat(Stream.of("sh", script.toString()), Stream.of(arguments));
        var builder =
                new ProcessBuilder(command.toList()).redirectErrorStream(true).redirectOutput(output.toFile());
        builder.environment().keySet().removeIf(name -> name.startsWith("HOLDFAST_"));
        builder.environment().putAll(given);
        builder.environment().merge("PATH", programs.toString(), (path, first) -> first + ":" + path);
        var process = builder.start();
        assertThat(process.waitFor(30, TimeUnit.SECONDS)).isTrue();
        var told = new HashMap<String, String>();
        for (var line : Files.readAllLines(output)) {
            var parts = line.split("=", 2);
            if (parts.length == 2) {
                told.put(parts[0], parts[1]);
            }
        }
        return told;
    }
}
