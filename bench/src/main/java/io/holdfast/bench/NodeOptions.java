package io.holdfast.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options for the servers that the benchmark starts. */
final class NodeOptions {

    private static final Path BUILT_JAR = Path.of("target/holdfast.jar");

    /** The options of the image, and the heap size of ZooKeeper. */
    private static final String JAVA_OPTIONS = """
            --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow -Xmx1000m -XX:+UseG1GC \
            -XX:MaxGCPauseMillis=30 -XX:G1PeriodicGCInterval=20000 -XX:TrimNativeHeapInterval=60000 \
            -XX:MaxTenuringThreshold=1 -XX:MetaspaceSize=256m""";

    @Option(
            names = "--jar",
            paramLabel = "FILE",
            description = "The server to measure. Default: a new build of the checkout.")
    @Nullable
    Path jar;

    @Option(
            names = "--java-options",
            paramLabel = "TEXT",
            description = "Replaces the JVM options of Holdfast's nodes.")
    String javaOptions = JAVA_OPTIONS + (hasHugePagesOnRequest() ? " -XX:+UseTransparentHugePages" : "");

    @Option(names = "--dir", paramLabel = "DIR", description = "For the servers' data. Default: ${DEFAULT-VALUE}")
    Path directory = Path.of("target/bench");

    @Option(names = "--keep", description = "Keep the servers' data and logs.")
    boolean keepsFiles;

    @Option(names = "--first-port", paramLabel = "PORT", description = "The servers' lowest. Default: ${DEFAULT-VALUE}")
    int firstPort = 20_000;

    void check() {
        Bench.requireRange("--first-port", firstPort, 1_024, 65_536 - Nodes.PORTS);
        Bench.require(
                jar == null || Files.isRegularFile(jar), "--jar must be the jar of a server, but there is no " + jar);
    }

    /** Builds the server, unless a jar is given. */
    void buildJar() throws IOException, InterruptedException {
        if (jar == null) {
            System.out.println("building " + BUILT_JAR);
            if (new ProcessBuilder("./mvnw", "-q", "-Pquick", "package")
                            .inheritIO()
                            .start()
                            .waitFor()
                    != 0) {
                throw new IOException("the build failed: correct it, or give --jar");
            }
        }
    }

    /** Holdfast with the server's default number of data groups. */
    HoldfastServer holdfast() {
        var options = Stream.of(javaOptions.split("\\s+")).filter(option -> !option.isEmpty());
        return new HoldfastServer(HoldfastServer.NAME, jar == null ? BUILT_JAR : jar, options.toList());
    }

    private static boolean hasHugePagesOnRequest() {
        try {
            return Files.readString(Path.of("/sys/kernel/mm/transparent_hugepage/enabled"))
                    .contains("[madvise]");
        } catch (IOException _) {
            return false;
        }
    }
}
