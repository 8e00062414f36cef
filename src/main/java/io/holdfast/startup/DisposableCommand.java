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

/**
 * Runs a node for the tests of an application, on free ports and in a temporary directory. The node is a child process
 * ({@link DisposableNode}), because a running JVM can neither adopt the {@link StartupCache} nor drop its environment.
 */
final class DisposableCommand {

    static final String NAME = "disposable";

    /** Properties that could connect the node to real data, without dashes and in lower case. */
    private static final Pattern RESERVED = Pattern.compile("server\\.address|spring\\.(config\\..*|application\\.json)"
            + "|holdfast\\.(node\\.(datadir|peerhost)|cluster\\.(members|join|discover).*)");

    private static final Pattern ANY_PORT = Pattern.compile("--(server\\.port|holdfast\\.node\\.peer-port)=0");
    private static final int ATTEMPTS = 3;

    private final DisposableWorkspace workspace;
    private final StartupCache cache;
    private final List<String> settings;

    private DisposableCommand(DisposableWorkspace workspace, StartupCache cache, List<String> settings) {
        this.workspace = workspace;
        this.cache = cache;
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
            var cache = StartupCache.open(System.getProperty("java.class.path"), System.getenv(), workspace, err);
            return new DisposableCommand(workspace, cache, settings).supervise(out);
        } catch (IOException e) {
            err.println("holdfast: the disposable node cannot start: " + e);
            return 1;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return 1;
        }
    }

    private int supervise(PrintStream out) throws IOException, InterruptedException {
        for (int attempt = 1; ; attempt++) {
            var ports = Ports.free();
            var node = workspace.startJava(arguments(ports, Files.createTempDirectory(workspace.directory(), "data")));
            var url = node.inputReader(StandardCharsets.UTF_8).readLine();
            if (url != null) {
                // Before the URL is printed: a short test run would otherwise always end the work prematurely.
                cache.archiveClasses();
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

    /** The defaults are system properties, so that the caller's settings override them. */
    private List<String> arguments(Ports ports, Path data) {
        var arguments = new ArrayList<>(cache.jvmOptions());
        arguments.addAll(List.of(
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
