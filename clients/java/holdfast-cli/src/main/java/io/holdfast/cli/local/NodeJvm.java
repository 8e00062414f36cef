package io.holdfast.cli.local;

import static java.nio.file.StandardCopyOption.COPY_ATTRIBUTES;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;

import io.holdfast.cli.core.Invocation;
import io.holdfast.cli.core.Shell;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.commons.io.FileUtils;

/** The jar, the options and the class archive with which the JVM of a local node runs. */
final class NodeJvm {

    /** Relative to the checkout, in which the nodes run. */
    private static final String ARCHIVE = ".holdfast/classes.jsa";

    /** Using only the C1 compiler halves the CPU cost of startup, which matters with several nodes on one machine. */
    private static final String DEFAULT_OPTIONS = "-XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Xmx512m";

    private static final List<String> FIXED_OPTIONS = List.of(
            // Ratis uses Unsafe. The manifest enables native access, since that option conflicts with the JDK's
            // archive.
            "--sun-misc-unsafe-memory-access=allow",
            "-XX:+ExitOnOutOfMemoryError",
            // The default code cache for C1 is so small that it triggers full collections, which pause the node.
            "-XX:ReservedCodeCacheSize=240m",
            // Fewer and shorter collections: see docs/reference/configuration.md.
            "-XX:MaxTenuringThreshold=1",
            "-XX:MetaspaceSize=256m");

    /** The user has another archive, or an agent that changes classes. */
    private static final Pattern WITHOUT_ARCHIVE = Pattern.compile("AOT|[Ss]hare|agent");

    private static final Path HUGE_PAGES = Path.of("/sys/kernel/mm/transparent_hugepage/enabled");

    private final Checkout checkout;
    private final Invocation invocation;
    private final String java;
    private final String userOptions;
    private final Path jar;
    private final Path archive;
    private boolean hasStartedANode;

    NodeJvm(Checkout checkout, Invocation invocation) {
        this.checkout = checkout;
        this.invocation = invocation;
        var variables = new Variables(invocation.shell().environment());
        java = variables.javaHome().resolve("bin/java").toString();
        userOptions = variables.all().getOrDefault("HOLDFAST_JAVA_OPTS", DEFAULT_OPTIONS);
        jar = checkout.state().resolve("holdfast.jar");
        archive = checkout.root().resolve(ARCHIVE);
    }

    boolean hasJar() {
        return Files.isRegularFile(jar);
    }

    /** Copies the jar for the nodes, so that a build does not replace the classes of a running cluster. */
    void installJar() throws IOException, InterruptedException {
        var source = checkout.serverJar(invocation);
        if (isExtracted(source)) {
            Files.deleteIfExists(jar);
            Files.createSymbolicLink(jar, source);
        } else if (!hasJar() || Files.mismatch(source, jar) >= 0) {
            var copy = Files.copy(source, jar.resolveSibling("holdfast.jar.new"), REPLACE_EXISTING, COPY_ATTRIBUTES);
            // The copy has kept the jar's time, by which the JVM recognizes the jar of the user's own AOT cache.
            Files.move(copy, jar, REPLACE_EXISTING);
            deleteArchive();
        }
    }

    private static boolean isExtracted(Path jar) {
        var libraries = jar.resolveSibling("lib").toFile().list();
        return libraries != null && Stream.of(libraries).anyMatch(name -> name.matches("spring-boot-[0-9].*\\.jar"));
    }

    /** Returns the command that starts a node, without the arguments of the server. */
    List<String> command(LocalNode node) throws IOException, InterruptedException {
        var command = new ArrayList<>(List.of(java));
        command.add(PosixProcesses.MARKER + node.directory());
        command.addAll(options());
        if (!hasStartedANode && usesArchive() && Files.exists(archive) && !isArchiveValid()) {
            deleteArchive();
        }
        // A JVM writes a missing archive when it exits. That takes seconds, so only the first node does.
        if (usesArchive() && (!hasStartedANode || Files.exists(archive))) {
            command.addAll(
                    List.of("-XX:+AutoCreateSharedArchive", "-XX:SharedArchiveFile=" + ARCHIVE, "-Xlog:cds=error"));
        }
        hasStartedANode = true;
        command.addAll(List.of("-jar", jar.toString()));
        return command;
    }

    private List<String> options() throws IOException {
        var options = new ArrayList<>(FIXED_OPTIONS);
        if (!Shell.isWindows()
                && Files.isReadable(HUGE_PAGES)
                && Files.readString(HUGE_PAGES).contains("[madvise]")) {
            options.add("-XX:+UseTransparentHugePages");
        }
        if (!userOptions.isBlank()) {
            options.addAll(List.of(userOptions.strip().split("\\s+")));
        }
        return options;
    }

    /** A JVM does not replace a damaged archive. */
    private boolean isArchiveValid() throws IOException, InterruptedException {
        var command = new ArrayList<>(List.of(java));
        command.addAll(List.of("-Xshare:on", "-XX:+VerifySharedSpaces", "-XX:SharedArchiveFile=" + archive));
        command.addAll(options());
        command.addAll(List.of("-cp", jar.toString(), "-version"));
        var check =
                invocation.shell().process(command).redirectErrorStream(true).redirectOutput(Redirect.DISCARD);
        return check.start().waitFor() == 0;
    }

    private boolean usesArchive() {
        return !WITHOUT_ARCHIVE.matcher(userOptions).find();
    }

    boolean isArchiveDue() {
        return usesArchive() && !Files.exists(archive);
    }

    /**
     * The JVM would keep using the archive of a failed start, which lacks most classes, or that of a jar of equal size
     * and time. On Windows, the archive is read-only, and stays while a node uses it.
     */
    void deleteArchive() {
        FileUtils.deleteQuietly(archive.toFile());
    }
}
