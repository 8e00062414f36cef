package io.holdfast.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.fixture.Lane;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the first blocks of {@code k8s/README.md} on a real Kubernetes. {@link KubernetesTrial} runs the others. */
@Tag(Lane.KUBERNETES)
class InstallationIT extends OnKubernetes {

    @Test
    void blocksAsPrintedShowTheLeader() {
        atEnd(Procedure.DELETE_POLICY.text());

        assertThat(shell.run(Procedure.INSTALL)).contains("\"leader\":\"holdfast-");
    }
}
