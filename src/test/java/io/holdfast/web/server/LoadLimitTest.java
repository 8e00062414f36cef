package io.holdfast.web.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.mockito.ArgumentMatchers.eq;
import static org.mockito.ArgumentMatchers.longThat;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.core.Limit;
import io.holdfast.core.UsageReport;
import io.holdfast.diagnosis.LatestProblems;
import io.holdfast.web.ProblemException;
import io.holdfast.web.ProblemType;
import io.holdfast.web.ProblemWriter;
import io.holdfast.web.RandomIds;
import io.holdfast.web.routing.BufferedRequestReader;
import io.holdfast.web.routing.LoadLimit;
import io.holdfast.web.routing.RoutingFilter;
import io.holdfast.web.routing.SpareFilter;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import jakarta.servlet.FilterChain;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;
import tools.jackson.databind.json.JsonMapper;

class LoadLimitTest {

    private static final long MEGABYTE = 1 << 20;

    @Test
    void defaultRequestLimitDependsOnHeapSize() {
        var loadLimit = LoadLimit.of(32 * MEGABYTE, 0);

        for (int i = 0; i < 512; i++) {
            assertThat(loadLimit.enter()).isTrue();
        }
        assertThat(loadLimit.enter()).isFalse();
        loadLimit.leave();
        assertThat(loadLimit.enter()).isTrue();
        assertThat(loadLimit.requests()).isEqualTo(512);
    }

    @Test
    void configuredLimitOverridesTheDefault() {
        var loadLimit = LoadLimit.of(32 * MEGABYTE, 1);

        assertThat(loadLimit.enter()).isTrue();
        assertThat(loadLimit.enter()).isFalse();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            POST | /queues/q/receive     |     |                           | {"wait":"20s"} | 45
            POST | /queues/q/receive     | 20s |                           |                | 45
            GET  | /events               | 30s |                           |                | 45
            GET  | /events               |     | Accept: text/event-stream |                | 45
            POST | /locks/l/acquire      |     |                           | {"wait":"1m"}  | 47
            GET  | /tickets/7            | 30s |                           |                | 47
            GET  | /caches/c/entries/k   |     | Prefer: a, wait=5         |                | 47
            POST | /sessions/s/keepalive |     |                           |                | 50
            POST | /locks/l/release      |     |                           | {"token":"1"}  | 50
            POST | /locks/l/acquire      |     |                           | {"wait":"0s"}  | 50
            PUT  | /caches/c/entries/k   |     |                           | {"wait":"20s"} | 50
            GET  | /events               | 0s  |                           |                | 50
            GET  | /caches/c/entries/k   |     | Prefer: wait=0            |                | 50
            """)
    void consumersLeaveRoomForAcquisitionsAndBothForRequestsThatDoNotWait(
            String method, String path, String wait, String header, String body, int admitted) {
        var loadLimit = new LoadLimit(50, MEGABYTE);
        var reader = new BufferedRequestReader(1_000, new RandomIds(), List.of());
        var coordination = mock(CoordinationGroup.class);
        when(coordination.isSpare()).thenReturn(true);
        var filters = List.of(
                new RoutingFilter(reader, mock(), loadLimit), new SpareFilter(coordination, reader, mock(), loadLimit));

        // The request itself is one of those that have entered.
        while (loadLimit.enter()) {
            for (var filter : filters) {
                var request = new MockHttpServletRequest(method, "/api/v1" + path);
                request.setServletPath(request.getRequestURI());
                request.setParameter("wait", wait);
                request.setContent(body == null ? new byte[0] : body.getBytes(StandardCharsets.UTF_8));
                if (header != null) {
                    request.addHeader(header.split(": ")[0], header.split(": ")[1]);
                }

                var thrown = catchThrowableOfType(
                        ProblemException.class,
                        () -> filter.doFilter(request, new MockHttpServletResponse(), (_, _) -> {}));

                // A spare refuses every stream.
                boolean isSpareStream = filter instanceof SpareFilter && request.getHeader("Accept") != null;
                assertThat(thrown != null && thrown.problem().type().equals(ProblemType.OVERLOADED))
                        .as("refused as request %d", loadLimit.requests())
                        .isEqualTo(!isSpareStream && loadLimit.requests() > admitted);
            }
        }
    }

    @Test
    void limitIsReportedAsReachedOnceWaitsAreRejected() {
        var loadLimit = new LoadLimit(50, MEGABYTE);
        var report = mock(UsageReport.class);

        while (loadLimit.enter()) {
            loadLimit.reportUsage(report);
        }

        verify(report).add(Limit.REQUESTS, 44, 50);
        verify(report).add(Limit.REQUESTS, 45, 45);
    }

    @Test
    void bodiesAreLimitedToAnEighthOfTheHeap() {
        var loadLimit = LoadLimit.of(8 * MEGABYTE, 0);
        try (var first = loadLimit.share();
                var second = loadLimit.share()) {
            first.take((int) MEGABYTE - 10, false);
            second.take(10, false);

            assertThatThrownBy(() -> second.take(1, false))
                    .isInstanceOfSatisfying(
                            ProblemException.class,
                            e -> assertThat(e.problem().type()).isEqualTo(ProblemType.OVERLOADED));
            assertThat(loadLimit.bodyBytes()).isEqualTo(MEGABYTE);
        }
        assertThat(loadLimit.bodyBytes()).isZero();
    }

    /** A length of -1 stands for a chunked body. */
    @ParameterizedTest
    @CsvSource({"100, 100, true", "100, -1, true", "20000, 20000, false", "20000, -1, false"})
    void largeUploadsLeaveRoomForSmallBodies(int bytes, long declared, boolean isAdmitted) {
        var loadLimit = new LoadLimit(1, MEGABYTE);
        while (startUpload(loadLimit, 32_768, 32_768)) {
            assertThat(loadLimit.bodyBytes()).isLessThanOrEqualTo(MEGABYTE);
        }

        assertThat(startUpload(loadLimit, bytes, declared)).isEqualTo(isAdmitted);
        var report = mock(UsageReport.class);
        loadLimit.reportUsage(report);
        long used = loadLimit.bodyBytes();
        verify(report).add(eq(Limit.REQUEST_BODIES), eq(used), longThat(max -> used > 0.98 * max && used <= max));
    }

    /** Returns whether the body is admitted. Its memory stays reserved, as it does during a slow upload. */
    private static boolean startUpload(LoadLimit loadLimit, int bytes, long declared) {
        var request = new MockHttpServletRequest("POST", "/api/v1/locks") {
            @Override
            public long getContentLengthLong() {
                return declared;
            }
        };
        request.setContent(new byte[bytes]);
        var reader = new BufferedRequestReader(500_000, new RandomIds(), List.of());
        var refusal = catchThrowableOfType(
                ProblemException.class, () -> reader.read(request, "/api/v1/locks", loadLimit.share()));
        return refusal == null;
    }

    @Test
    void bodyBytesAreCountedAsTheyArrive() throws IOException {
        var loadLimit = new LoadLimit(1, 1_000_000);
        var calls = new BufferedRequestReader(500_000, new RandomIds(), List.of());
        var announced = new MockHttpServletRequest("POST", "/api/v1/locks") {
            @Override
            public long getContentLengthLong() {
                return 400_000;
            }
        };
        announced.setContent(new byte[40_000]);

        try (var share = loadLimit.share()) {
            assertThat(calls.read(announced, "/api/v1/locks", share).body()).hasSize(40_000);
            assertThat(loadLimit.bodyBytes()).isLessThan(60_000);
        }
    }

    @Test
    void fragmentedBodyIsReassembled() throws IOException {
        var bytes = new byte[100_000];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = (byte) (i * 31);
        }
        var request = new MockHttpServletRequest("POST", "/api/v1/locks") {
            @Override
            public long getContentLengthLong() {
                return -1;
            }
        };
        request.setContent(bytes);

        try (var share = new LoadLimit(1, MEGABYTE).share()) {
            var bufferedRequest = new BufferedRequestReader(200_000, new RandomIds(), List.of())
                    .read(request, "/api/v1/locks", share);
            assertThat(new ByteArrayInputStream(bufferedRequest.body())).hasBinaryContent(bytes);
        }
    }

    @Test
    void healthChecksAreExemptFromTheLimit() throws Exception {
        var filter = new EdgeFilter(
                "n1",
                new ProblemWriter(JsonMapper.shared()),
                new RequestMeters(new SimpleMeterRegistry(), new LatestProblems()),
                new LoadLimit(0, 0),
                new ConnectionDraining(Duration.ZERO),
                request -> request.getRequestURI().equals("/livez"));
        FilterChain here = (_, to) -> to.getWriter().write("here");

        var answer = new MockHttpServletResponse();
        filter.doFilter(new MockHttpServletRequest("GET", "/livez"), answer, here);
        assertThat(answer.getContentAsString()).isEqualTo("here");
        var refused = new MockHttpServletResponse();
        filter.doFilter(new MockHttpServletRequest("GET", "/api/v1/locks"), refused, here);
        assertThat(refused.getStatus()).isEqualTo(429);
        assertThat(refused.getHeader("Retry-After")).isEqualTo("1");
    }
}
