package io.holdfast.cli.local;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Replaces the server in tests of the launcher. It begins to answer the launcher's requests shortly after startup,
 * and prints the arguments and variables that it was given. Environment variables select a fault:
 *
 * <ul>
 * <li>{@code STUB_NODE=another}: another cluster is using the node's port
 * <li>{@code STUB_NODE=stuck}: shutdown takes minutes
 * <li>{@code STUB_NODE=refused}: the start fails
 * </ul>
 */
final class StubNode {

    private static final int START_MILLIS = 200;
    private static final long SLOW_MILLIS = 3_000;
    private static final long STUCK_MILLIS = 120_000;

    private StubNode() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        boolean another = "another".equals(System.getenv("STUB_NODE"));
        if ("stuck".equals(System.getenv("STUB_NODE"))) {
            Runtime.getRuntime().addShutdownHook(new Thread(() -> takeTime(STUCK_MILLIS)));
        }
        var node = option("--holdfast.node.id=", arguments);
        var address = new InetSocketAddress(
                InetAddress.getLoopbackAddress(), Integer.parseInt(option("--server.port=", arguments)));
        System.out.println("cache: "
                + Stream.of(arguments)
                        .filter(argument -> argument.startsWith("-XX:SharedArchiveFile="))
                        .findFirst()
                        .orElse("none"));
        System.out.println("data groups: " + System.getenv("HOLDFAST_DATA_GROUPS"));
        System.out.println("arguments: " + String.join(" ", arguments));
        System.out.println("admin key: " + System.getenv("HOLDFAST_SECURITY_ADMIN_KEY_FILE"));
        System.out.println("backup: " + System.getenv("HOLDFAST_RESTORE"));
        if ("refused".equals(System.getenv("STUB_NODE"))) {
            System.exit(78);
        }
        Thread.sleep(START_MILLIS);
        long pid = another ? 1 : ProcessHandle.current().pid();
        var server = HttpServer.create(address, 50);
        server.createContext("/actuator/health/readiness", exchange -> answer(exchange, "{\"status\":\"UP\"}"));
        server.createContext(
                "/actuator/info", exchange -> answer(exchange, "{\"process\":{\"pid\":%d}}".formatted(pid)));
        server.createContext(
                "/actuator/raft",
                exchange -> answer(exchange, """
                {"groups":[{"group":"coordination","role":"%s","term":1,"commitIndex":7,"lag":0,"peers":[{"role":"none"}]}]}""".formatted(node.equals("n1") ? "LEADER" : "FOLLOWER")));
        server.start();
        if (another) {
            Thread.sleep(SLOW_MILLIS);
            System.out.println("the port is taken");
            System.exit(1);
        }
    }

    private static void takeTime(long millis) {
        try {
            Thread.sleep(millis);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** Creates a fake Java home whose {@code java} runs this class instead of a jar. It accepts only empty archives. */
    static Path javaHome(Path directory) throws IOException {
        var java = Files.createDirectories(directory.resolve("bin")).resolve("java");
        Files.writeString(java, """
                #!/bin/sh
                if [ "$1" = -Xshare:on ]; then exec test ! -s "${3#*=}"; fi
                exec '%s/bin/java' -XX:+UseSerialGC -XX:TieredStopAtLevel=1 "$1" -cp '%s' %s "$@"
                """.formatted(
                System.getProperty("java.home"), System.getProperty("java.class.path"), StubNode.class.getName()));
        assertExecutable(java);
        return directory;
    }

    private static void assertExecutable(Path file) throws IOException {
        if (!file.toFile().setExecutable(true)) {
            throw new IOException(file + " cannot be made executable");
        }
    }

    private static String option(String name, String[] arguments) {
        return List.of(arguments).stream()
                .filter(argument -> argument.startsWith(name))
                .findFirst()
                .orElseThrow()
                .substring(name.length());
    }

    private static void answer(HttpExchange exchange, String json) throws IOException {
        var bytes = json.getBytes(UTF_8);
        exchange.sendResponseHeaders(200, bytes.length);
        exchange.getResponseBody().write(bytes);
        exchange.close();
    }
}
