package io.holdfast.queue.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.cluster.NoLeaderException;
import io.holdfast.cluster.NodeMessenger;
import io.holdfast.core.Payload;
import io.holdfast.testing.Concurrent;
import java.net.ConnectException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Concurrent
class MajorityClockTest {

    private static final long HOUR = 3_600_000;

    /** The name of each node is the hour that its clock shows, or else its fault. */
    private static final class NamedClocks implements NodeMessenger {

        @Override
        public String self() {
            return "n1";
        }

        @Override
        public CompletableFuture<Payload> ask(String node, Payload request, Duration timeout) {
            return switch (node) {
                case "down" -> CompletableFuture.failedFuture(new ConnectException());
                default -> {
                    var time = ByteBuffer.allocate(Long.BYTES).putLong(Long.parseLong(node) * HOUR + HOUR / 2);
                    yield CompletableFuture.completedFuture(new Payload(time.array()));
                }
            };
        }

        @Override
        public void receive(UnaryOperator<Payload> answers) {}
    }

    private static long hour(String nodes) {
        var voters = List.of(nodes.split(" ", -1));
        return new MajorityClock(() -> voters, new NamedClocks(), InstantSource.system()).millis() / HOUR;
    }

    @ParameterizedTest
    @ValueSource(strings = {"5", "9 5 5", "1 5 5", "9 1 5", "9 5 down", "9 9 5 5 5", "9 9 5 5"})
    void minorityCannotAdvanceTheTime(String nodes) {
        assertThat(hour(nodes)).isEqualTo(5);
    }

    @Test
    void timeIsUnavailableWithoutAMajority() {
        assertThatThrownBy(() -> hour("5 down down")).isInstanceOf(NoLeaderException.class);
    }
}
