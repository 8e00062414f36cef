package io.holdfast.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ProcedureTest {

    /** A new block needs a constant, and a step in {@link OverlayProceduresIT} or {@link KubernetesTrial}. */
    @Test
    void everyCodeBlockOfThePageIsAProcedure() {
        assertThat(Stream.of(Procedure.values()).flatMap(procedure -> procedure.blocks().stream()))
                .containsExactlyElementsOf(Procedure.blocksAfter(Procedure.PAGE, "Holdfast on Kubernetes"));
    }
}
