package io.holdfast.testing;

import io.lettuce.core.RedisClient;
import io.lettuce.core.api.sync.RedisCommands;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;

/**
 * A real Redis server on its own port, for tests annotated with {@link NeedsRedis}. It is configured with {@link
 * RedisUser}, and starts empty unless its data was saved explicitly.
 */
public final class RedisServer implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final Path directory;
    private final int port;
    private final List<String> mode;
    private Process process;

    public RedisServer(Path directory) throws IOException {
        this(directory, List.of());
    }

    private RedisServer(Path directory, List<String> mode) throws IOException {
        this.directory = Files.createDirectories(directory);
        this.mode = mode;
        this.port = Ports.free();
        start();
    }

    /** Starts a Sentinel that monitors a primary under the given name. */
    public static RedisServer sentinel(Path directory, String name, RedisServer primary) throws IOException {
        var file = Files.createDirectories(directory).resolve("sentinel.conf");
        Files.writeString(file, "sentinel monitor " + name + " 127.0.0.1 " + primary.port + " 1\n");
        return new RedisServer(directory, List.of(file.toString(), "--sentinel"));
    }

    /** Starts a node of a Redis Cluster, which has no slots yet. */
    public static RedisServer clusterNode(Path directory) throws IOException {
        return new RedisServer(
                directory, List.of("--cluster-enabled", "yes", "--cluster-port", Integer.toString(Ports.free())));
    }

    /** Runs commands with all permissions, on a connection of their own. */
    public <T> T call(Function<RedisCommands<String, String>, T> commands) {
        try (var client = RedisClient.create("redis://127.0.0.1:" + port);
                var connection = client.connect()) {
            return commands.apply(connection.sync());
        }
    }

    /** Makes this server a replica, and waits until it has the primary's data. */
    public void follow(RedisServer primary) {
        primary.call(commands -> commands.configSet("repl-diskless-sync-delay", "0"));
        call(commands -> {
            commands.replicaof("127.0.0.1", primary.port);
            Eventually.until(() -> commands.info("replication").contains("master_link_status:up"));
            return null;
        });
    }

    public long pid() {
        return process.pid();
    }

    public int port() {
        return port;
    }

    public void start() throws IOException {
        var command = new ArrayList<>(List.of("redis-server"));
        command.addAll(mode);
        command.addAll(List.of(
                "--port",
                Integer.toString(port),
                "--bind",
                "127.0.0.1",
                "--save",
                "",
                "--appendonly",
                "no",
                "--dir",
                directory.toString()));
        if (!mode.contains("--sentinel")) {
            command.add("--user");
            command.addAll(RedisUser.rules());
        }
        process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("redis.log").toFile())
                .start();
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (!answers()) {
            if (!process.isAlive() || System.nanoTime() > deadline) {
                throw new IllegalStateException("redis-server does not answer; see " + directory);
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
        }
    }

    private boolean answers() {
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return socket.isConnected();
        } catch (IOException _) {
            return false;
        }
    }

    /** Suspends the process, with all its connections open. */
    public void pause() {
        signal("STOP");
    }

    public void resume() {
        signal("CONT");
    }

    private void signal(String signal) {
        try {
            int status = new ProcessBuilder("kill", "-" + signal, Long.toString(process.pid()))
                    .start()
                    .waitFor();
            if (status != 0) {
                throw new IllegalStateException("cannot send redis-server the signal " + signal);
            }
        } catch (IOException e) {
            throw new IllegalStateException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    public void kill() {
        process.destroyForcibly();
        try {
            if (!process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
                throw new IllegalStateException("redis-server did not exit");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() {
        kill();
    }
}
