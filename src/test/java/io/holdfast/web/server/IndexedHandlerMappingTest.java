package io.holdfast.web.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.web.EdgeTest;
import io.holdfast.web.Http;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.boot.webmvc.actuate.endpoint.web.WebMvcEndpointHandlerMapping;
import org.springframework.web.servlet.HandlerMapping;

@EdgeTest
class IndexedHandlerMappingTest {

    private final List<HandlerMapping> mappings;
    private final Http http;

    IndexedHandlerMappingTest(@Autowired List<HandlerMapping> mappings, @LocalServerPort int port) {
        this.mappings = mappings;
        this.http = new Http(port);
    }

    /** The framework's handler lookup took an eighth of the CPU time of a small request. */
    @Test
    void apiRequestsSkipTheActuatorMapping() {
        assertThat(mappings.getFirst()).isInstanceOf(IndexedHandlerMapping.class);
        assertThat(mappings).hasAtLeastOneElementOfType(WebMvcEndpointHandlerMapping.class);
    }

    @Test
    void actuatorEndpointsAreStillFound() {
        assertThat(http.get("/actuator/health").status()).isEqualTo(200);
        assertThat(http.get("/actuator/none").status()).isEqualTo(404);
    }
}
