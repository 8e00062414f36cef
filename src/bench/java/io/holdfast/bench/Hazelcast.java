package io.holdfast.bench;

import io.holdfast.testing.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Three members of Hazelcast with default maps, from the jar that bench/fetch-clients has downloaded. */
record Hazelcast() implements Contender {

    static final String CLUSTER_NAME = "bench";

    private static final int NODES = 3;
    private static final int READY_SECONDS = 180;

    @Override
    public String name() {
        return "hazelcast";
    }

    @Override
    public String cycle() {
        return "one client with a near cache of objects, which is eventually consistent.";
    }

    @Override
    public boolean consensus() {
        return false;
    }

    @Override
    public Optional<String> missing() {
        return jar().isPresent() ? Optional.empty() : Optional.of("no Hazelcast: bench/fetch-clients");
    }

    private static Optional<Path> jar() {
        try (var files = Files.list(DrivenSystem.PEER_CLIENTS)) {
            return files.filter(file -> file.getFileName().toString().startsWith("hazelcast-"))
                    .findFirst();
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    @Override
    public Cluster start(Nodes nodes) throws IOException, InterruptedException {
        Path jar = jar().orElseThrow().toAbsolutePath();
        var endpoints =
                Arrays.stream(Ports.free(NODES)).mapToObj(Endpoint::loopback).toList();
        for (int n = 1; n <= NODES; n++) {
            Path configuration = configure(nodes.directoryOf("n" + n), endpoints.get(n - 1), endpoints);
            nodes.start("n" + n, command(jar, configuration));
        }
        for (int n = 1; n <= NODES; n++) {
            Path log = nodes.logOf("n" + n);
            nodes.awaitSuccess("Hazelcast to form a cluster", READY_SECONDS, () -> {
                if (!Files.readString(log).contains("Members {size:" + NODES)) {
                    throw new IOException("members are missing");
                }
            });
        }
        return new Cluster(jar.getFileName().toString().replaceAll("hazelcast-|\\.jar", ""), nodes.pids(), endpoints);
    }

    private static Path configure(Path directory, Endpoint member, List<Endpoint> members) throws IOException {
        var addresses = members.stream().map(Endpoint::authority).collect(Collectors.joining("\", \""));
        return Files.writeString(directory.resolve("hazelcast.yaml"), """
                hazelcast:
                  cluster-name: %s
                  properties:
                    hazelcast.phone.home.enabled: false
                    hazelcast.socket.bind.any: false
                    hazelcast.local.localAddress: %s
                  network:
                    port: {port: %d, auto-increment: false}
                    join:
                      auto-detection: {enabled: false}
                      multicast: {enabled: false}
                      tcp-ip: {enabled: true, member-list: ["%s"]}
                """.formatted(
                        CLUSTER_NAME, member.host(), member.port(), addresses));
    }

    private static List<String> command(Path jar, Path configuration) {
        return List.of(
                Programs.java(),
                "-Xmx1000m",
                "-Dhazelcast.config=" + configuration.toAbsolutePath(),
                "-cp",
                jar.toString(),
                "com.hazelcast.core.server.HazelcastMemberStarter");
    }
}
