package io.holdfast.startup;

import io.holdfast.files.PrivateFiles;
import java.io.File;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.ProcessBuilder.Redirect;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.SpringApplication;

/**
 * Runs a node for the tests of an application, on free ports and in a temporary directory. The node is a child process
 * ({@link DisposableNode}), because a running JVM can neither adopt a class archive nor drop its environment.
 */
final class DisposableCommand {

    static final String NAME = "disposable";

    private static final String CACHE_VARIABLE = "HOLDFAST_DISPOSABLE_CACHE";
    private static final String ARCHIVE = "disposable.jsa";

    /** Properties that could connect the node to real data, without dashes and in lower case. */
    private static final Pattern RESERVED = Pattern.compile("server\\.address|spring\\.(config\\..*|application\\.json)"
            + "|holdfast\\.(node\\.(datadir|peerhost)|cluster\\.(members|join|discover).*)");

    private static final Pattern ANY_PORT = Pattern.compile("--(server\\.port|holdfast\\.node\\.peer-port)=0");
    private static final int ATTEMPTS = 3;

    private final DisposableWorkspace workspace;
    private final List<String> settings;
    private final PrintStream out;
    private final PrintStream err;

    private DisposableCommand(DisposableWorkspace workspace, List<String> settings, PrintStream out, PrintStream err) {
        this.workspace = workspace;
        this.out = out;
        this.err = err;
        this.settings =
                settings.stream().filter(ANY_PORT.asMatchPredicate().negate()).toList();
    }

    /** Returns the exit code when the node has ended. */
    static int run(List<String> settings, PrintStream out, PrintStream err) {
        for (var setting : settings) {
            var name = setting.split("=", 2)[0];
            if (RESERVED.matcher(name.replaceAll("[-_]", "").toLowerCase(Locale.ROOT))
                    .matches()) {
                err.println("holdfast: a disposable node runs alone, on loopback, in a temporary directory and without"
                        + " configuration files; remove " + name + ", or omit \"disposable\"");
                return JarCommands.USAGE_ERROR;
            }
        }
        try (var workspace = DisposableWorkspace.open(err)) {
            return new DisposableCommand(workspace, settings, out, err).run();
        } catch (IOException e) {
            err.println("holdfast: the disposable node cannot start: " + e);
            return 1;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return 1;
        }
    }

    private int run() throws IOException, InterruptedException {
        var classPath = System.getProperty("java.class.path");
        if (!isFlatJar() || classPath.contains(File.pathSeparator)) {
            return supervise(
                    List.of("--enable-native-access=ALL-UNNAMED", "-cp", classPath, "io.holdfast.HoldfastApplication"),
                    null);
        }
        var jar = workspace.copyJar(Path.of(classPath)).toString();
        var archive = archive();
        // The JVM writes a missing archive when it exits, but replaces neither a damaged one nor that of another jar.
        if (archive != null && Files.exists(archive) && !isUsable(archive, jar)) {
            var _ = archive.toFile().delete();
        }
        // The manifest enables native access. The option would conflict with the JDK's own class archive.
        return supervise(List.of("-jar", jar), archive);
    }

    private boolean isUsable(Path archive, String jar) throws IOException, InterruptedException {
        var check = List.of(
                "-Xshare:on", "-XX:+VerifySharedSpaces", "-XX:SharedArchiveFile=" + archive, "-cp", jar, "-version");
        return workspace.startJava(check, Redirect.DISCARD).waitFor() == 0;
    }

    /** The image and the packages have a file for each library. */
    private static boolean isFlatJar() {
        return DisposableCommand.class
                .getProtectionDomain()
                .getCodeSource()
                .equals(SpringApplication.class.getProtectionDomain().getCodeSource());
    }

    /** Returns the file in which the JVM archives the node's classes; null if the cache is off or unusable. */
    private @Nullable Path archive() {
        var chosen = System.getenv().getOrDefault(CACHE_VARIABLE, "");
        if (chosen.equals("off")) {
            return null;
        }
        try {
            var directory = chosen.isEmpty() ? defaultCache() : Files.createDirectories(Path.of(chosen));
            if (!Files.isWritable(directory)) {
                throw new AccessDeniedException(directory.toString());
            }
            return directory.resolve(ARCHIVE);
        } catch (IOException | InvalidPathException e) {
            err.println("holdfast: the startup cache cannot be written, so starts are slower (" + e + "); set "
                    + CACHE_VARIABLE + " to a writable directory, or to \"off\"");
            return null;
        }
    }

    private Path defaultCache() throws IOException {
        var chosen = System.getenv().getOrDefault("XDG_CACHE_HOME", "");
        var caches = chosen.isEmpty() ? Path.of(System.getProperty("user.home"), ".cache") : Path.of(chosen);
        // The home of a user without a name is "?".
        if (!caches.isAbsolute()) {
            throw new IOException(caches + " is not an absolute path");
        }
        var directory = PrivateFiles.createDirectories(caches.resolve("holdfast"));
        // The archive contains code that the node runs.
        if (!Files.getOwner(directory, LinkOption.NOFOLLOW_LINKS).equals(Files.getOwner(workspace.directory()))) {
            throw new IOException(directory + " belongs to another user");
        }
        return directory;
    }

    /** @param program the arguments of {@code java} that name the code to run */
    private int supervise(List<String> program, @Nullable Path archive) throws IOException, InterruptedException {
        for (int attempt = 1; ; attempt++) {
            var ports = Ports.free();
            var arguments = new ArrayList<String>();
            if (archive != null) {
                arguments.addAll(List.of("-XX:+AutoCreateSharedArchive", "-XX:SharedArchiveFile=" + archive));
            }
            arguments.addAll(arguments(program, ports, Files.createTempDirectory(workspace.directory(), "data")));
            long archivedAt = archive == null ? 0 : archive.toFile().lastModified();
            var node = workspace.startJava(arguments, Redirect.INHERIT);
            var url = node.inputReader(StandardCharsets.UTF_8).readLine();
            if (url != null) {
                out.println(url);
                // A broken pipe reveals a parent that ended before this process could identify it.
                return out.checkError() ? 1 : node.waitFor();
            }
            int code = node.waitFor();
            // The JVM would keep using the archive of a failed start, which lacks most classes.
            if (archive != null && archive.toFile().lastModified() != archivedAt) {
                var _ = archive.toFile().delete();
            }
            // Another process may have bound a port while the node was starting.
            if (attempt == ATTEMPTS || ports.areFree()) {
                return code;
            }
        }
    }

    /** The defaults are system properties, so that the caller's settings override them. */
    private List<String> arguments(List<String> program, Ports ports, Path data) {
        var arguments = new ArrayList<>(List.of(
                "-D" + DisposableNode.DIRECTORY + "=" + workspace.directory(),
                "-Dspring.config.location=classpath:/application.yaml",
                "-Dserver.port=" + ports.http(),
                "-Dholdfast.node.peer-port=" + ports.peer(),
                "-Dholdfast.node.data-dir=" + data));
        arguments.addAll(program);
        arguments.addAll(settings);
        return arguments;
    }

    private record Ports(int http, int peer) {

        static Ports free() throws IOException {
            try (var http = bind(0);
                    var peer = bind(0)) {
                return new Ports(http.getLocalPort(), peer.getLocalPort());
            }
        }

        boolean areFree() {
            try (var _ = bind(http);
                    var _ = bind(peer)) {
                return true;
            } catch (IOException _) {
                return false;
            }
        }

        private static ServerSocket bind(int port) throws IOException {
            return new ServerSocket(port, 1, InetAddress.ofLiteral("127.0.0.1"));
        }
    }
}
