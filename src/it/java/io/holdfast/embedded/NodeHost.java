package io.holdfast.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.core.io.ClassPathResource;
import org.springframework.util.FileSystemUtils;

/**
 * Runs embedded nodes for other programs, such as the launcher and the tests of the clients. It provides a Java home
 * whose {@code java} is a script that stands in for the node's process: it prints the log, passes SIGTERM on, and exits
 * with the node's code. If the script is killed, so is the node.
 */
public final class NodeHost implements AutoCloseable {

    private final String secret = UUID.randomUUID().toString();
    private final InstantSource clock;
    private final ServerSocket server;
    private final Path home;

    /** Unlike a killed process, such a node still closes its files, so none may start until it has exited. */
    private final Set<EmbeddedNode> killed = ConcurrentHashMap.newKeySet();

    /** @param clock the wall clock of the nodes */
    public NodeHost(InstantSource clock) throws IOException {
        this.clock = clock;
        server = new ServerSocket(0, 0, InetAddress.ofLiteral("127.0.0.1"));
        home = Files.createTempDirectory("holdfast-node-host");
        var real = Path.of(System.getProperty("java.home"));
        Files.createSymbolicLink(home.resolve("real"), real);
        Files.copy(real.resolve("release"), home.resolve("release"));
        Files.writeString(home.resolve("host"), server.getLocalPort() + " " + secret + "\n");
        var bin = Files.createDirectory(home.resolve("bin"));
        for (var tool : List.of("jar", "javac", "keytool")) {
            Files.createSymbolicLink(bin.resolve(tool), real.resolve("bin").resolve(tool));
        }
        var script = Files.write(bin.resolve("java"), new ClassPathResource("embedded/java").getContentAsByteArray());
        Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
        // The command line names its class archive after this time, and would otherwise write one for each host.
        Files.setLastModifiedTime(script, Files.getLastModifiedTime(real.resolve("bin/java")));
        Thread.ofPlatform().daemon().name("node-host").start(this::accept);
    }

    /** Runs a command, with the script's path in the variable {@code EMBEDDED_NODE_JAVA}. */
    public static void main(String[] command) throws IOException, InterruptedException {
        int code;
        try (var host = new NodeHost(InstantSource.system())) {
            var builder = new ProcessBuilder(command).inheritIO();
            builder.environment()
                    .put("EMBEDDED_NODE_JAVA", host.home.resolve("bin/java").toString());
            code = builder.start().waitFor();
        }
        System.exit(code);
    }

    public Path javaHome() {
        return home;
    }

    private void accept() {
        while (!server.isClosed()) {
            try {
                var socket = server.accept();
                Thread.ofPlatform().daemon().name("hosted-node").start(() -> serve(socket));
            } catch (IOException _) {
                // The host was closed, which ends the loop.
            }
        }
    }

    private void serve(Socket socket) {
        try (socket) {
            var in = new BufferedInputStream(socket.getInputStream());
            if (!readList(in).equals(List.of(secret))) {
                return;
            }
            var arguments = readList(in);
            var environment = new HashMap<String, String>();
            readList(in).stream()
                    .map(variable -> variable.split("=", 2))
                    .forEach(pair -> environment.put(pair[0], pair[1]));
            var out = new PrintStream(socket.getOutputStream(), true, UTF_8);
            killed.forEach(earlier -> earlier.exit().join());
            var node = new EmbeddedNode(arguments, environment, clock, out::print);
            var unused = node.exit().thenAccept(code -> out.print(secret + " " + code + "\n"));
            try {
                while (in.read() >= 0) {
                    node.terminate();
                }
            } finally {
                killed.add(node);
                var _ = node.exit().thenRun(() -> killed.remove(node));
                node.kill();
            }
        } catch (IOException _) {
            // The script was killed.
        }
    }

    /** Reads strings that end with a zero byte, up to an empty one. */
    private static List<String> readList(InputStream in) throws IOException {
        var list = new ArrayList<String>();
        var text = new ByteArrayOutputStream();
        for (int next; (next = in.read()) >= 0; ) {
            if (next != 0) {
                text.write(next);
            } else if (text.size() == 0) {
                return list;
            } else {
                list.add(text.toString(UTF_8));
                text.reset();
            }
        }
        throw new EOFException();
    }

    @Override
    public void close() {
        try (server) {
            FileSystemUtils.deleteRecursively(home);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
