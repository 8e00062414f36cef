package io.holdfast.startup;

import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Runs a node for the tests of an application, on free ports and in a temporary directory. The node is a child process
 * ({@link DisposableNode}), because a running JVM can neither adopt a {@link ClassArchive} nor drop its environment.
 */
final class DisposableCommand {

    static final String NAME = "disposable";

    private static final String CACHE_VARIABLE = "HOLDFAST_DISPOSABLE_CACHE";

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

    /** Only the executable jar is unpacked; any other class path is used as it is. */
    private int run() throws IOException, InterruptedException {
        var classPath = System.getProperty("java.class.path");
        if (!NestedJar.isInUse()) {
            return supervise(classPath, null);
        }
        var cached = unpackIntoCache(Path.of(classPath));
        // The workspace can be deleted at any time, which on Windows requires that this process has no file open in it.
        if (cached == null) {
            Path jar;
            try (var temporary = UnpackedJar.open(Path.of(classPath), workspace.directory())) {
                jar = temporary.jar();
            }
            return supervise(jar.toString(), null);
        }
        try (cached) {
            return supervise(cached.jar().toString(), new ClassArchive(cached, DisposableWorkspace.JVM_OPTIONS));
        }
    }

    /** Returns null if the cache is turned off, or cannot be written. */
    private @Nullable UnpackedJar unpackIntoCache(Path jar) {
        var chosen = System.getenv().getOrDefault(CACHE_VARIABLE, "");
        try {
            return switch (chosen) {
                case "off" -> null;
                case "" -> CacheLocations.unpack(jar, List.of(), System.getenv());
                default -> UnpackedJar.open(jar, Files.createDirectories(Path.of(chosen)));
            };
        } catch (IOException e) {
            warnOfCache(e);
            return null;
        }
    }

    private void warnOfCache(IOException cause) {
        err.println("holdfast: the startup cache cannot be written, so starts are slower (" + cause + "); set "
                + CACHE_VARIABLE + " to a writable directory, or to \"off\"");
    }

    private int supervise(String classPath, @Nullable ClassArchive archive) throws IOException, InterruptedException {
        for (int attempt = 1; ; attempt++) {
            var ports = Ports.free();
            var arguments = new ArrayList<>(archive == null ? List.of() : List.of(archive.jvmOption()));
            arguments.addAll(arguments(classPath, ports, Files.createTempDirectory(workspace.directory(), "data")));
            var node = workspace.startJava(arguments);
            var url = node.inputReader(StandardCharsets.UTF_8).readLine();
            if (url != null) {
                // Before the URL is printed: a short test run would otherwise always end the work prematurely.
                if (archive != null && !archive.exists()) {
                    write(archive);
                }
                out.println(url);
                // A broken pipe reveals a parent that ended before this process could identify it.
                return out.checkError() ? 1 : node.waitFor();
            }
            int code = node.waitFor();
            // Another process may have bound a port while the node was starting.
            if (attempt == ATTEMPTS || ports.areFree()) {
                return code;
            }
        }
    }

    private void write(ClassArchive archive) throws InterruptedException {
        err.println("holdfast: archiving the loaded classes, which shortens later starts");
        try {
            archive.write(workspace::runJava);
        } catch (IOException e) {
            warnOfCache(e);
        }
    }

    /** The defaults are system properties, so that the caller's settings override them. */
    private List<String> arguments(String classPath, Ports ports, Path data) {
        var arguments = new ArrayList<>(List.of(
                "-cp",
                classPath,
                "-D" + DisposableNode.DIRECTORY + "=" + workspace.directory(),
                "-Dspring.config.location=classpath:/application.yaml",
                "-Dserver.port=" + ports.http(),
                "-Dholdfast.node.peer-port=" + ports.peer(),
                "-Dholdfast.node.data-dir=" + data,
                "io.holdfast.HoldfastApplication"));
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
