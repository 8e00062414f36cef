package io.holdfast.web.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.holdfast.cluster.RequestOutcomes;
import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.web.servlet.HandlerMapping;

class CompletionValveTest {

    private static final String ROUTE = "/api/v1/locks/{name}";

    @ParameterizedTest
    @CsvSource({"200, true, false", "404, false, false", "429, false, false", "500, false, true", "503, false, false"})
    void statusDecidesWhetherARouteIsServedOrFails(int status, boolean isServed, boolean hasFailed) {
        var outcomes = new RequestOutcomes();
        var request = mock(Request.class);
        var response = mock(Response.class);
        when(request.getAttribute(HandlerMapping.BEST_MATCHING_PATTERN_ATTRIBUTE))
                .thenReturn(ROUTE);
        when(response.getStatus()).thenReturn(status);

        new CompletionValve(outcomes).log(request, response, 0);

        var round = outcomes.take();
        assertThat(round.served().contains(ROUTE)).isEqualTo(isServed);
        assertThat(round.failed().containsKey(ROUTE)).isEqualTo(hasFailed);
    }
}
