package io.holdfast.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.cli.core.Connection;
import io.holdfast.cli.core.Installation;
import io.holdfast.cli.core.Shell;
import io.holdfast.cli.local.Checkout;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.commons.io.FileUtils;

/** Runs typical commands against a stub in this process, so that the JVM can archive the classes that they load. */
public final class Training {

    private static final List<String> COMMANDS = List.of(
            "help", "status", "locks", "unlock a --force --reason a", "queue send a a", "cache get a a", "queue list");

    private static final String RESPONSE = """
            HTTP/1.1 200 OK\r
            Holdfast-Node: n1\r
            Connection: close\r
            \r
            {"leader":"n1","nodes":[{"node":"n1"}],"locks":[{"lock":"a","holders":[{"heldMillis":1.5}]}]}""";

    private Training() {}

    public static void main(String[] arguments) throws IOException {
        try (var stub = new ServerSocket(0, 0, InetAddress.ofLiteral("127.0.0.1"))) {
            Thread.ofPlatform().daemon().start(() -> serve(stub));
            var shell = new Shell(
                    List.of("holdfast"),
                    Map.of("HOLDFAST_URL", "http://127.0.0.1:" + stub.getLocalPort()),
                    Path.of(""),
                    InputStream.nullInputStream(),
                    OutputStream.nullOutputStream(),
                    OutputStream.nullOutputStream(),
                    false,
                    true,
                    (_, _) -> {});
            for (var command : COMMANDS) {
                new Program(shell, Installation.STANDALONE).run(List.of(command.split(" ")));
            }
            runLauncher(shell, stub.getLocalPort());
        }
    }

    /** Uses a local cluster whose only node is stopped, and then queries the stub like a running node. */
    private static void runLauncher(Shell shell, int port) throws IOException {
        var checkout = Files.createTempDirectory("holdfast-training");
        try {
            var state = Files.createDirectory(checkout.resolve(".holdfast"));
            Files.writeString(state.resolve("cluster"), "nodes=1\nhttp-base=" + (port - 1));
            for (var command : List.of("status", "node list")) {
                new Program(shell.withEnvironment(Map.of()), new Checkout(checkout)).run(List.of(command.split(" ")));
            }
            var node = "http://127.0.0.1:" + port;
            new Connection(List.of(node), "", null)
                    .open(node, "/", Duration.ofSeconds(5))
                    .getInputStream()
                    .close();
        } finally {
            FileUtils.deleteDirectory(checkout.toFile());
        }
    }

    private static void serve(ServerSocket stub) {
        while (!stub.isClosed()) {
            try (var socket = stub.accept()) {
                var request = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
                request.readLine();
                socket.getOutputStream().write(RESPONSE.getBytes(UTF_8));
            } catch (IOException _) {
                // The training has ended, or the client retries.
            }
        }
    }
}
