package io.holdfast.harness;

import io.holdfast.testing.JvmTuning;
import io.holdfast.workload.MixedLoad;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.jar.JarFile;

/**
 * The packaged jar, prepared for fast startup with an AOT cache from a short cluster run. Startup then takes
 * a third of the CPU time of the plain jar. {@code -Dholdfast.processes.plain=true} uses the plain jar.
 */
public record PackagedJar(Path path, List<String> jvmOptions) {

    /**
     * Using only the C1 compiler gives the fastest startup. Its default code cache is so small that it triggers
     * repeated full collections.
     */
    public static final List<String> JVM_OPTIONS = with(
            JvmTuning.options(),
            "-Xmx384m",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-XX:ReservedCodeCacheSize=240m",
            "-XX:ActiveProcessorCount=2",
            "--enable-native-access=ALL-UNNAMED",
            "--sun-misc-unsafe-memory-access=allow");

    private static final Duration EXTRACT_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration TRAINING_TIMEOUT = Duration.ofMinutes(5);
    private static final int TRAINING_WRITES = 30;
    private static final String CACHE = "classes.aot";

    /** Returns the jar, preparing it once per build. */
    public static PackagedJar prepared() {
        return prepared(Path.of(System.getProperty("holdfast.jar", "target/holdfast.jar")));
    }

    /** Prepares the jar of any version, in the jar's directory. */
    public static synchronized PackagedJar prepared(Path file) {
        var plain = file.toAbsolutePath();
        if (!Files.exists(plain)) {
            throw new IllegalStateException(plain + " does not exist: package the application first");
        }
        if (Boolean.getBoolean("holdfast.processes.plain")) {
            return new PackagedJar(plain, JVM_OPTIONS);
        }
        // Tests run in several JVMs; only one of them prepares the jar.
        try (var lock = FileChannel.open(
                        plain.resolveSibling("prepared.lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                var _ = lock.lock()) {
            var directory = plain.resolveSibling("prepared-" + Files.size(plain) + "-"
                    + Files.getLastModifiedTime(plain).toMillis());
            var jar = directory.resolve(plain.getFileName());
            if (!Files.exists(directory.resolve(CACHE))) {
                Node.delete(directory);
                install(plain, directory);
                train(jar, directory.resolve(CACHE));
            }
            return new PackagedJar(jar, with(JVM_OPTIONS, "-XX:AOTCache=" + directory.resolve(CACHE)));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot prepare " + plain, e);
        }
    }

    /** Installs a released jar whose few starts would not repay the training. Its bytecode is not verified again. */
    public static PackagedJar untrained(Path file, Path directory) throws IOException {
        install(file, directory);
        return new PackagedJar(
                directory.resolve(file.getFileName()),
                with(JVM_OPTIONS, "-XX:+UnlockDiagnosticVMOptions", "-XX:-BytecodeVerificationRemote"));
    }

    public PackagedJar withOption(String option) {
        return new PackagedJar(path, with(jvmOptions, option));
    }

    /** Copies a flat jar, and extracts the nested jar of an earlier release. */
    private static void install(Path plain, Path directory) throws IOException {
        try (var jar = new JarFile(plain.toFile())) {
            if (jar.getEntry("BOOT-INF/") == null) {
                Files.copy(plain, Files.createDirectories(directory).resolve(plain.getFileName()));
                return;
            }
        }
        var java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        var tool = new ProcessBuilder(
                        java, "-Djarmode=tools", "-jar", plain.toString(), "extract", "--destination", "" + directory)
                .inheritIO()
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        try {
            if (!tool.waitFor(EXTRACT_TIMEOUT.toSeconds(), TimeUnit.SECONDS) || tool.exitValue() != 0) {
                tool.destroyForcibly();
                throw new IOException("cannot extract " + plain);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    /** Each node records its loaded classes; the one that is shut down gracefully writes a cache to its directory. */
    private static void train(Path jar, Path cache) throws IOException {
        var plan = new ClusterPlan("training", 2, jar, with(JVM_OPTIONS, "-XX:AOTCacheOutput=" + CACHE), Map.of());
        // A JVM that records its classes starts several times as slowly.
        try (var cluster = ProcessCluster.open(plan, _ -> {}, TRAINING_TIMEOUT)) {
            try (var load = new MixedLoad(cluster.names(), cluster::url, "training", 3)) {
                load.awaitWrites(TRAINING_WRITES, TRAINING_TIMEOUT);
                load.conclude();
            }
            var leader = cluster.awaitLeader();
            cluster.namesWithout(leader).forEach(cluster::kill);
            cluster.stop(leader, TRAINING_TIMEOUT);
            var written = cluster.dataDirectory(leader).resolveSibling(CACHE);
            if (!Files.exists(written)) {
                throw new IOException("no cache was written: " + cluster.logs(leader));
            }
            Files.move(written, cache);
        }
    }

    private static List<String> with(List<String> options, String... more) {
        List<String> all = new ArrayList<>(options);
        all.addAll(List.of(more));
        return List.copyOf(all);
    }
}
