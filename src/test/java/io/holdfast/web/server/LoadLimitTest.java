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
import io.holdfast.web.RequestMemory;
import io.holdfast.web.load.LoadLimit;
import io.holdfast.web.load.RequestBudget;
import io.holdfast.web.routing.BufferedRequestReader;
import io.holdfast.web.routing.RoutingFilter;
import io.holdfast.web.routing.SpareFilter;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import jakarta.servlet.FilterChain;
import jakarta.servlet.http.HttpServletRequest;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;
import tools.jackson.databind.json.JsonMapper;

class LoadLimitTest {

    private static final long MEGABYTE = 1 << 20;

    private static final long BUDGET = 100 * MEGABYTE;

    private final LoadLimit loadLimit = new LoadLimit(() -> BUDGET, 0);

    private static MockHttpServletRequest request(String method, String path) {
        var request = new MockHttpServletRequest(method, "/api/v1" + path);
        request.setServletPath(request.getRequestURI());
        return request;
    }

    private static boolean isRefused(ThrowingCallable action) {
        var refusal = catchThrowableOfType(ProblemException.class, action);
        return refusal != null && refusal.problem().type().equals(ProblemType.OVERLOADED);
    }

    private static boolean enters(LoadLimit limit) {
        return !isRefused(() -> limit.admit(request("GET", "/locks")));
    }

    /** Admits requests that wait at this path until one is refused, and returns their number. */
    private static int fill(LoadLimit limit, String path) {
        var filter = new RoutingFilter(mock(), mock(), limit);
        for (int waiting = 0; ; waiting++) {
            var request = request("GET", path);
            request.setParameter("wait", "30s");
            var admission = limit.admit(request);
            if (isRefused(() -> filter.doFilter(request, new MockHttpServletResponse(), (_, _) -> {}))) {
                admission.close();
                return waiting;
            }
        }
    }

    @Test
    void closedAdmissionsReturnAllOfTheirMemory() {
        var admissions = new ArrayList<LoadLimit.Admission>();
        while (!isRefused(() -> admissions.add(loadLimit.admit(request("GET", "/locks"))))) {
            assertThat(loadLimit.requests()).isLessThan(2_000);
        }
        admissions.forEach(LoadLimit.Admission::close);
        admissions.getFirst().reserve(MEGABYTE);

        assertThat(loadLimit.requests()).isZero();
        assertThat(loadLimit.contentBytes()).isZero();
        assertThat(fill(loadLimit, "/events")).isEqualTo(fill(new LoadLimit(() -> BUDGET, 0), "/events"));
    }

    @Test
    void configuredLimitAppliesBesideTheMemory() {
        var limit = new LoadLimit(() -> BUDGET, 1);

        assertThat(enters(limit)).isTrue();
        assertThat(enters(limit)).isFalse();
    }

    @Test
    void subscriptionsLeaveMemoryForAcquisitionsAndBothForTheLargestBatch() {
        assertThat(fill(loadLimit, "/events")).isGreaterThan(900);
        assertThat(fill(loadLimit, "/tickets/7")).isGreaterThan(100);

        loadLimit.admit(request("POST", "/caches/c/entries/batch-put")).reserve(19 * MEGABYTE);
        assertThat(enters(loadLimit)).isTrue();
    }

    @Test
    void forwardedWaitsLeaveMemoryForLargeContent() {
        var filter = new RoutingFilter(mock(), mock(), loadLimit);
        FilterChain forward =
                (request, _) -> RequestMemory.of((HttpServletRequest) request).reserve(40 * 1_024);
        for (boolean isFull = false; !isFull; ) {
            var request = request("GET", "/events");
            request.setParameter("wait", "30s");
            loadLimit.admit(request);
            isFull = isRefused(() -> filter.doFilter(request, new MockHttpServletResponse(), forward));
        }

        var upload = loadLimit.admit(request("PUT", "/caches/c/entries/k"));
        assertThat(isRefused(() -> upload.reserve(3 * MEGABYTE))).isFalse();
    }

    @Test
    void requestsAreServedAfterTheBudgetHasShrunkBelowTheWaitingOnes() {
        var budget = new AtomicLong(10 * BUDGET);
        var limit = new LoadLimit(budget::get, 0);
        fill(limit, "/events");

        budget.set(BUDGET);

        assertThat(enters(limit)).isTrue();
        assertThat(fill(limit, "/events")).isZero();
    }

    @Test
    void budgetShrinksWithTheStateButNeverVanishes() {
        long heap = 1_024 * MEGABYTE;
        long idle = new RequestBudget(heap, List.of()).getAsLong();

        assertThat(new RequestBudget(heap, List.of(() -> BUDGET, () -> 1)).getAsLong())
                .isBetween(idle - BUDGET, idle - BUDGET * 4 / 5);
        assertThat(new RequestBudget(heap, List.of(() -> heap)).getAsLong()).isEqualTo(heap / 8);
    }

    @Test
    void contentThatCanNeverFitIsNotToBeRetried() {
        loadLimit.admit(request("GET", "/definitions")).reserve(BUDGET / 2);
        var second = loadLimit.admit(request("GET", "/definitions"));

        assertThat(isRefused(() -> second.reserve(BUDGET / 2))).isTrue();
        assertThatThrownBy(() -> second.reserve(BUDGET))
                .hasMessageContainingAll("body-too-large", "76 MB", "larger heap");
        assertThat(loadLimit.contentBytes()).isEqualTo(BUDGET / 2);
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
        var limit = new LoadLimit(() -> BUDGET, 50);
        var reader = new BufferedRequestReader(1_000, new RandomIds(), List.of());
        var coordination = mock(CoordinationGroup.class);
        when(coordination.isSpare()).thenReturn(true);
        var filters =
                List.of(new RoutingFilter(reader, mock(), limit), new SpareFilter(coordination, reader, mock(), limit));

        // The request itself is one of those that have entered.
        while (enters(limit)) {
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
                        .as("refused as request %d", limit.requests())
                        .isEqualTo(!isSpareStream && limit.requests() > admitted);
            }
        }
    }

    @Test
    void limitIsReportedAsReachedOnceWaitsAreRejected() {
        var limit = new LoadLimit(() -> BUDGET, 50);
        var report = mock(UsageReport.class);

        while (enters(limit)) {
            limit.reportUsage(report);
        }

        verify(report).add(Limit.REQUESTS, 44, 50);
        verify(report).add(Limit.REQUESTS, 45, 45);
    }

    /** A length of -1 stands for a chunked body. */
    @ParameterizedTest
    @CsvSource({"100, 100, true", "100, -1, true", "400000, 400000, false", "400000, -1, false"})
    void largeUploadsLeaveRoomForSmallBodies(int bytes, long declared, boolean isAdmitted) {
        while (startUpload(400_000, 400_000)) {
            assertThat(loadLimit.contentBytes()).isLessThanOrEqualTo(BUDGET);
        }

        assertThat(startUpload(bytes, declared)).isEqualTo(isAdmitted);
        var report = mock(UsageReport.class);
        loadLimit.reportUsage(report);
        long used = loadLimit.contentBytes();
        verify(report).add(eq(Limit.REQUEST_BODIES), eq(used), longThat(max -> used > 0.98 * max && used <= max));
    }

    /** Returns whether the body is admitted. Its memory stays reserved, as it does during a slow upload. */
    private boolean startUpload(int bytes, long declared) {
        var request = new MockHttpServletRequest("POST", "/api/v1/locks") {
            @Override
            public long getContentLengthLong() {
                return declared;
            }
        };
        request.setContent(new byte[bytes]);
        var reader = new BufferedRequestReader(500_000, new RandomIds(), List.of());
        loadLimit.admit(request);
        return !isRefused(() -> reader.read(request, "/api/v1/locks"));
    }

    @Test
    void bodyBytesAreCountedAsTheyArrive() throws IOException {
        var calls = new BufferedRequestReader(500_000, new RandomIds(), List.of());
        var announced = new MockHttpServletRequest("POST", "/api/v1/locks") {
            @Override
            public long getContentLengthLong() {
                return 400_000;
            }
        };
        announced.setContent(new byte[40_000]);

        try (var _ = loadLimit.admit(announced)) {
            assertThat(calls.read(announced, "/api/v1/locks").body()).hasSize(40_000);
            assertThat(loadLimit.contentBytes()).isEqualTo(3 * 40_000L);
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

        try (var _ = loadLimit.admit(request)) {
            var bufferedRequest =
                    new BufferedRequestReader(200_000, new RandomIds(), List.of()).read(request, "/api/v1/locks");
            assertThat(new ByteArrayInputStream(bufferedRequest.body())).hasBinaryContent(bytes);
        }
    }

    @Test
    void healthChecksAreExemptFromTheLimit() throws Exception {
        var full = new LoadLimit(() -> BUDGET, 1);
        full.admit(request("GET", "/locks"));
        var filter = new EdgeFilter(
                "n1",
                new ProblemWriter(JsonMapper.shared()),
                new RequestMeters(new SimpleMeterRegistry(), new LatestProblems()),
                full,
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
