package io.holdfast.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.cli.core.Installation;
import io.holdfast.cli.core.Shell;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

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
