package io.holdfast.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ComparisonTest {

    @ParameterizedTest
    @CsvSource({
        "--floor, holdfast etcd redis floor holdfast-java zookeeper",
        "--peers=etcd, holdfast etcd",
        "--no-holdfast, etcd redis zookeeper",
        "--workload=queue, holdfast nats holdfast-java rabbitmq",
        "--workload=client, holdfast zookeeper"
    })
    void peerWithAJavaClientRunsNextToHoldfastsJavaClient(String option, String sides) {
        assertThat(Comparison.of(BenchOptions.parse(option)).getFirst().sides())
                .extracting(Comparison.Side::name)
                .containsExactly(sides.split(" "));
    }

    @Test
    void instancesTakeTheNodesInTurnStartingWithAFollower() {
        var nodes = List.of(Endpoint.loopback(1), Endpoint.loopback(2), Endpoint.loopback(3));

        assertThat(IntStream.range(0, 6)
                        .map(instance -> new Driver.Settings(nodes, Optional.empty(), instance)
                                .node(nodes.getFirst())
                                .port()))
                .containsExactly(2, 3, 1, 2, 3, 1);
    }

    @Test
    void javaClientIsSkippedWithItsPeer() {
        var locks = Comparison.of(BenchOptions.parse()).getFirst();

        assertThat(locks.without(Set.of("zookeeper")).sides())
                .extracting(Comparison.Side::name)
                .containsExactly("holdfast", "etcd", "redis");
        assertThat(locks.without(Set.of("etcd", "redis")).sides())
                .extracting(Comparison.Side::name)
                .containsExactly("holdfast", "holdfast-java", "zookeeper");
    }

    @ParameterizedTest
    @CsvSource({
        "--help, NONE",
        "--peers=etcd, NONE",
        "--workload=cache, NONE",
        "--workload=queue --url=http://127.0.0.1:8081, NONE",
        "--workload=client --peers=none, HOLDFAST"
    })
    void unusedClientLibrariesAreNotRequired(String options, RequiredClients expected) {
        assertThat(RequiredClients.of(options.split(" "))).isEqualTo(expected);
    }
}
