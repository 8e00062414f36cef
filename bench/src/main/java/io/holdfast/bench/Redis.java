package io.holdfast.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisException;

/**
 * A Redis primary and its replicas, all of which sync their log on every write. Redis uses no consensus protocol, so
 * it is measured for reference only.
 */
record Redis() implements Contender {

    private static final int READY_SECONDS = 30;
    private static final int TIMEOUT_MILLIS = 2_000;

    @Override
    public String name() {
        return "redis";
    }

    @Override
    public boolean runsOnJvm() {
        return false;
    }

    @Override
    public Optional<String> missing() {
        return Programs.onPath("redis-server").isPresent()
                ? Optional.empty()
                : Optional.of("no redis-server on the PATH: run bench/prepare");
    }

    @Override
    public Cluster start(Nodes nodes) throws IOException, InterruptedException {
        Path program = Programs.onPath("redis-server").orElseThrow();
        int[] ports = nodes.freePorts(nodes.size());
        var primary = Endpoint.loopback(ports[0]);
        for (int n = 0; n < ports.length; n++) {
            nodes.start("n" + (n + 1), command(program, ports[n], n == 0 ? List.of() : replicaOf(primary)));
        }
        nodes.await("Redis and its replicas", READY_SECONDS, () -> isReady(primary, ports.length - 1));
        return new Cluster(field(report(primary), "redis_version:"), nodes.pids(), List.of(primary));
    }

    private static List<String> replicaOf(Endpoint primary) {
        return List.of("--replicaof", primary.host() + " " + primary.port());
    }

    private static List<String> command(Path program, int port, List<String> more) {
        var command = new ArrayList<>(List.of(program.toString(), "--port", Integer.toString(port)));
        command.addAll(List.of("--bind", "127.0.0.1", "--daemonize", "no", "--save", ""));
        command.addAll(List.of("--appendonly", "yes", "--appendfsync", "always"));
        command.addAll(more);
        return command;
    }

    private static boolean isReady(Endpoint primary, int replicas) {
        var report = report(primary);
        long online =
                report.lines().filter(line -> line.contains("state=online")).count();
        return !report.isEmpty() && online == replicas;
    }

    private static String report(Endpoint primary) {
        try (var connection = new Jedis(primary.host(), primary.port(), TIMEOUT_MILLIS)) {
            return connection.info();
        } catch (JedisException _) {
            return "";
        }
    }

    private static String field(String report, String label) {
        return report.lines()
                .filter(line -> line.startsWith(label))
                .map(line -> line.substring(label.length()))
                .findFirst()
                .orElse("unnamed version");
    }
}
