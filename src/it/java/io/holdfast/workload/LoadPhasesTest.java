package io.holdfast.workload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.harness.Reply;
import io.holdfast.harness.RetryingClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.NullNode;

/** The client runs whenever a phase is polled, which is once without a timeout. */
class LoadPhasesTest {

    private static final List<String> NODES = List.of("n1", "n2");

    private Runnable client = () -> {};
    private final LoadPhases phases = new LoadPhases(() -> client.run());
    private final RetryingClient.Failover sender = new RetryingClient.Failover(() -> NODES, 0, phases);
    private final List<String> responders = new ArrayList<>();

    @Test
    void surplusOfAnEarlierPhaseDoesNotCount() {
        client = () -> send(node -> reply(node, 200));
        phases.await(1, List.of(), Duration.ZERO);
        client = () -> {};

        assertIncomplete(List.of());
    }

    @Test
    void operationThatBeganBeforeThePhaseDoesNotCount() {
        client = phases.current()::countOperation;

        assertIncomplete(List.of());
    }

    @Test
    void everyRequiredNodeMustServe() {
        client = () -> send(node -> reply(node, 200));

        assertIncomplete(NODES);
    }

    @Test
    void rejectionIsNotASuccess() {
        client = () -> send(node -> reply(node, 409));

        assertIncomplete(List.of("n1"));
        assertThatThrownBy(() -> phases.awaitService(1, Duration.ZERO)).hasMessageStartingWith("waited");
    }

    @Test
    void clientThatFailedOverReturnsToTheRecoveredNode() {
        send(node -> node.equals("n1") ? new Reply.Unavailable("down") : reply(node, 200));
        client = () -> send(node -> reply(node, 200));

        phases.await(1, List.of(), Duration.ZERO);
        assertThat(responders).containsOnly("n2");

        phases.await(1, List.of("n1"), Duration.ZERO);
        assertThat(responders).endsWith("n1");
    }

    @Test
    void phaseWithoutOperationsIsRejected() {
        assertThatThrownBy(() -> phases.await(0, NODES, Duration.ZERO)).isInstanceOf(IllegalArgumentException.class);
    }

    private void assertIncomplete(List<String> nodes) {
        assertThatThrownBy(() -> phases.await(1, nodes, Duration.ZERO)).hasMessageStartingWith("waited");
    }

    private void send(Function<String, Reply> server) {
        for (int i = 0; i < LoadPhases.SUCCESSES_MIN; i++) {
            responders.add(
                    sender.decided(Duration.ofMinutes(1), server).orElseThrow().node());
            phases.current().countOperation();
        }
    }

    private static Reply reply(String node, int status) {
        return new Reply.Answered(status, NullNode.getInstance(), node, null);
    }
}
