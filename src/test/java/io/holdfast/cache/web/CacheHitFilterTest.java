package io.holdfast.cache.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cache.CacheKey;
import io.holdfast.cache.CacheName;
import io.holdfast.cache.access.EntryAccess;
import io.holdfast.cache.access.ReadConsistency;
import io.holdfast.cache.access.ReadResult;
import io.holdfast.cache.service.CacheProperties;
import io.holdfast.cache.service.CacheRouter;
import io.holdfast.cache.service.EntryReader;
import io.holdfast.cache.service.ReadCounters;
import io.holdfast.cache.service.WaiterLimit;
import io.holdfast.cluster.DataGroupReply;
import io.holdfast.cluster.NoLeaderException;
import io.holdfast.core.Access;
import io.holdfast.core.AccessRole;
import io.holdfast.core.AccessRule;
import io.holdfast.core.Request;
import io.holdfast.web.Caller;
import io.holdfast.web.EdgeTest;
import io.holdfast.web.Http;
import jakarta.servlet.ServletException;
import java.io.IOException;
import java.net.http.HttpRequest.BodyPublishers;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;

/** Uses an access port that reports every existing entry as read from a local copy. */
@EdgeTest
class CacheHitFilterTest {

    private static final String CACHE = "/api/v1/caches/hits";

    private final Http http;
    private final CacheRouter cacheRouter;
    private final CacheProperties properties;
    private final CacheHitFilter filter;
    private final EntryController controller;
    private final ReadCounters readCounters;

    CacheHitFilterTest(
            @Autowired CacheRouter cacheRouter,
            @Autowired EntryAccess entryAccess,
            @Autowired WriteReplies replies,
            @Autowired CacheProperties properties,
            @Autowired ReadCounters readCounters,
            @LocalServerPort int port) {
        var entryReader =
                new EntryReader("n1", cacheRouter, new Copied(entryAccess), properties, new WaiterLimit(properties));
        this.http = new Http(port);
        this.cacheRouter = cacheRouter;
        this.properties = properties;
        this.filter = new CacheHitFilter(cacheRouter, entryReader, readCounters);
        this.controller = new EntryController(cacheRouter, entryReader, replies, readCounters);
        this.readCounters = readCounters;
    }

    private record Copied(EntryAccess lines) implements EntryAccess {

        @Override
        public ReadResult read(CacheKey key, ReadConsistency readConsistency) {
            var readResult = lines.read(key, ReadConsistency.LINEARIZABLE);
            return new ReadResult(
                    readResult.state(),
                    readResult.version(),
                    readResult.content(),
                    readResult.windows(),
                    readResult.tags(),
                    readResult.ageMillis(),
                    readResult.remainingMillis(),
                    readResult.mayBeInStore(),
                    readResult.changed(),
                    ReadResult.Source.LOCAL,
                    'S');
        }

        @Override
        public DataGroupReply change(int group, Request request) {
            return lines.change(group, request);
        }
    }

    /** The response as a client sees it. */
    private record Answer(int status, Map<String, List<String>> headers, List<Byte> body) {

        private static Answer of(MockHttpServletResponse response) {
            var headers = new TreeMap<String, List<String>>();
            response.getHeaderNames()
                    .forEach(name -> headers.put(
                            name,
                            response.getHeaders(name).stream()
                                    // the age may have increased between the two responses
                                    .map(value -> value.replaceAll("ttl=\\d+", "ttl"))
                                    .map(value -> name.equals("Age") ? value.replaceAll("\\d+", "age") : value)
                                    .toList()));
            var body = new java.util.ArrayList<Byte>();
            for (byte octet : response.getContentAsByteArray()) {
                body.add(octet);
            }
            return new Answer(response.getStatus(), headers, body);
        }
    }

    @BeforeEach
    void write() {
        http.put(CACHE, "{}");
        put("text", "text/plain", "grüß");
        put("json", "application/json", "{\"a\": 1}", "Cache-Control", "max-age=600, stale-while-revalidate=30");
        put("page", "text/html", "<p>", "Cache-Tag", "people vip");
        put("large", "text/plain", "abcdefgh".repeat(10_000));
        put("none?absent=true", "text/plain", "");
    }

    private void put(String key, String type, String value, String... headers) {
        var answer = http.send(http.request(CACHE + "/entries/" + key, headers)
                .header("Content-Type", type)
                .PUT(BodyPublishers.ofString(value)));
        assertThat(answer.status()).as(answer.text()).isIn(201, 204);
    }

    private static MockHttpServletRequest request(String method, String path) {
        var request = new MockHttpServletRequest(method, path);
        Caller.ANYBODY.make(request);
        return request;
    }

    /** Returns the filter's response, or null if the filter passed the request on. */
    private Answer filtered(MockHttpServletRequest request) throws ServletException, IOException {
        return filtered(filter, request);
    }

    private static Answer filtered(CacheHitFilter filter, MockHttpServletRequest request)
            throws ServletException, IOException {
        var response = new MockHttpServletResponse();
        boolean[] passed = {false};
        filter.doFilter(request, response, (_, _) -> passed[0] = true);
        if (passed[0]) {
            assertThat(response.getHeaderNames()).isEmpty();
        }
        return passed[0] ? null : Answer.of(response);
    }

    @ParameterizedTest
    @CsvSource({"text,", "json,", "page,", "large,", "text,*", "json,\"1\""})
    void filterAndControllerReturnTheSameResponse(String key, String ifNoneMatch) throws Exception {
        var request = request("GET", CACHE + "/entries/" + key);
        if (ifNoneMatch != null) {
            request.addHeader("If-None-Match", ifNoneMatch);
        }
        var expected = new MockHttpServletResponse();
        controller.get("hits", key, request, expected);

        var answer = filtered(request);

        assertThat(answer).isEqualTo(Answer.of(expected));
        assertThat(answer.headers().get("Cache-Status").getFirst()).endsWith("detail=S");
    }

    @Test
    void aHitIsCounted() throws Exception {
        long before = hits();

        filtered(request("GET", CACHE + "/entries/text"));

        assertThat(hits()).isEqualTo(before + 1);
    }

    private long hits() {
        return readCounters.of(new CacheName("hits")).getOrDefault(ReadCounters.Kind.HIT_LOCAL, 0L);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "GET /api/v1/caches/hits/entries/missing",
                "GET /api/v1/caches/hits/entries/none",
                "GET /api/v1/caches/hits/entries/te%78t",
                "GET /api/v1/caches/hits/entries/text/line",
                "GET /api/v1/caches/hits/entries/",
                "GET /api/v1/caches/hits/entries",
                "GET /api/v1/caches/hits",
                "GET /api/v1/caches/unknown/entries/text",
                "GET /api/v1/caches/no name/entries/text",
                "GET /api/v1/caches//entries/text",
                "GET /api/v1/locks/hits/entries/text",
                "HEAD /api/v1/caches/hits/entries/text",
                "PUT /api/v1/caches/hits/entries/text",
                "DELETE /api/v1/caches/hits/entries/text",
            })
    void requestsOtherThanHitsBypassTheFilter(String asked) throws Exception {
        int space = asked.indexOf(' ');

        assertThat(filtered(request(asked.substring(0, space), asked.substring(space + 1))))
                .isNull();
    }

    @ParameterizedTest
    @CsvSource({"Cache-Control,no-cache", "Cache-Control,max-stale=5", "Prefer,wait=1", "Prefer,refresh-ahead"})
    void readWithCacheControlOrPreferBypassesTheFilter(String header, String value) throws Exception {
        var request = request("GET", CACHE + "/entries/text");
        request.addHeader(header, value);

        assertThat(filtered(request)).isNull();
    }

    /** On a node that is waiting to join or was removed, the controller must produce the error response. */
    @Test
    void readOnAnIsolatedNodeBypassesTheFilter() throws Exception {
        var lost = new EntryAccess() {
            @Override
            public ReadResult read(CacheKey key, ReadConsistency freshness) {
                throw new NoLeaderException("this node is no member");
            }

            @Override
            public DataGroupReply change(int group, Request request) {
                throw new NoLeaderException("this node is no member");
            }
        };
        var filter = new CacheHitFilter(
                cacheRouter,
                new EntryReader("n1", cacheRouter, lost, properties, new WaiterLimit(properties)),
                readCounters);

        assertThat(filtered(filter, request("GET", CACHE + "/entries/text"))).isNull();
    }

    @Test
    void unauthorizedCallerGetsNoEntry() throws Exception {
        var mayReadOthers =
                new Access(AccessRole.READER, List.of(new AccessRule("cache", "others", AccessRole.READER)));
        var request = request("GET", CACHE + "/entries/text");
        new Caller("mallory", "k1", mayReadOthers, "").make(request);

        assertThat(filtered(request)).isNull();
    }
}
