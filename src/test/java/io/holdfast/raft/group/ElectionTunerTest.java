package io.holdfast.raft.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cluster.ClusterNode;
import io.holdfast.cluster.LinkMonitor;
import io.holdfast.raft.config.ConsensusProperties;
import io.holdfast.raft.config.ElectionTimeout;
import io.holdfast.raft.peer.PeerClients;
import io.holdfast.raft.peer.PeerMessages;
import io.holdfast.raft.peer.PeerRequest;
import io.holdfast.raft.peer.PeerResponse;
import io.holdfast.raft.peer.PeerServer;
import io.holdfast.raft.peer.PeerService;
import io.holdfast.raft.peer.RoundTrips;
import io.holdfast.testing.Ports;
import io.holdfast.wire.Codec;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;

@Timeout(60)
@Isolated("depends on the latency of connections")
class ElectionTunerTest {

    @TempDir
    private Path directory;

    private final PeerMessages messages = new PeerMessages(new Codec(List.of()));
    private final PeerClients peerClients = new PeerClients(messages);
    private final int port = Ports.free();
    private final ClusterNode other = new ClusterNode("n2", "n2", "127.0.0.1:" + port, URI.create("http://127.0.0.1"));

    @AfterEach
    void close() {
        peerClients.close();
    }

    private ElectionTuner start(Map<String, String> configured) {
        var properties = new Binder(new MapConfigurationPropertySource(configured))
                .bindOrCreate("raft", ConsensusProperties.class);
        return new ElectionTuner(
                properties, directory, peerClients, () -> List.of(other), () -> List.of(other.address()));
    }

    private void observe(ElectionTuner tuning, long millis) {
        for (int ping = 0; ping < RoundTrips.SAMPLES_MIN; ping++) {
            peerClients.roundTrips().record(other.address(), Duration.ofMillis(millis));
        }
        tuning.tick();
    }

    private ElectionTimeout measure(int slowPings) throws IOException {
        var pings = new AtomicInteger();
        var service = new PeerService(
                messages,
                _ -> {
                    if (pings.incrementAndGet() <= slowPings) {
                        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
                    }
                    return new PeerResponse.Noted();
                },
                ForkJoinPool.commonPool(),
                () -> 0);
        var server = PeerServer.of(service.definition(), port);
        try {
            // Connects, as the bootstrap does.
            peerClients.ask(other.address(), new PeerRequest.Ping(), 30_000).join();
            var tuning = start(Map.of());
            tuning.measure(Set.of("n2"));
            return tuning.timeout();
        } finally {
            server.stop();
        }
    }

    @Test
    void aNearNodeThatStartsSlowlyKeepsTheDefault() throws IOException {
        assertThat(measure(4)).isEqualTo(ElectionTimeout.LOCAL);
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void aFarNodeExtendsTheTimeoutAlsoAfterARestart() throws IOException {
        var measured = measure(Integer.MAX_VALUE);

        assertThat(measured.min()).isGreaterThan(ElectionTimeout.LOCAL.min());
        assertThat(start(Map.of()).timeout()).isEqualTo(measured);
    }

    @Test
    void theAdvisedRestartAdjustsTheTimeoutInBothDirections() {
        var first = start(Map.of());
        observe(first, 250);
        assertThat(first.status().advice()).contains("500 ms is too short", "250 ms", "restart");

        var second = start(Map.of());
        assertThat(second.status()).isEqualTo(new LinkMonitor.Status(Map.of("n2", 250.0), 1_500, null));

        observe(second, 1);
        assertThat(second.status().advice()).contains("1500 ms is too long", "restart");
        assertThat(start(Map.of()).timeout()).isEqualTo(ElectionTimeout.LOCAL);
    }

    @Test
    void aMemberThatIsDownDoesNotShortenTheTimeout() throws IOException {
        Files.writeString(directory.resolve(ElectionTuner.FILE), "250");
        start(Map.of()).tick();

        assertThat(start(Map.of()).status()).isEqualTo(new LinkMonitor.Status(Map.of(), 1_500, null));
    }

    @Test
    void aConfiguredTimeoutIsKeptEvenIfItEqualsTheDefault() {
        observe(start(Map.of()), 250);
        var tuning = start(Map.of("raft.election-timeout-min", "500ms"));
        tuning.measure(Set.of("n2"));

        assertThat(tuning.timeout()).isEqualTo(ElectionTimeout.LOCAL);
        assertThat(tuning.status().advice()).contains("set them to 1500ms and 2500ms");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "far", "-1", "99999999999"})
    void aDamagedFileYieldsTheDefault(String content) throws IOException {
        Files.writeString(directory.resolve(ElectionTuner.FILE), content);

        assertThat(start(Map.of()).timeout()).isEqualTo(ElectionTimeout.LOCAL);
    }
}
