package io.holdfast.testcontainers;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.springframework.test.util.ReflectionTestUtils;

/** Tests the wait strategy without starting a container. */
class ReadinessProbeTest {

    /** The server's tests show that this path stays on the port of the API when Actuator is moved. */
    @Test
    void containerWaitsForAProbeOutsideActuator() {
        var container = new HoldfastContainer("holdfast");

        assertThat(ReflectionTestUtils.invokeGetterMethod(container, "waitStrategy"))
                .hasFieldOrPropertyWithValue("path", "/readyz")
                .hasFieldOrPropertyWithValue("livenessPort", Optional.of(8080));
    }
}
