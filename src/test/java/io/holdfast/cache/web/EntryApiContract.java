package io.holdfast.cache.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cache.CacheLimits;
import io.holdfast.web.Http;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.mock.web.MockHttpServletRequest;

/** Tests of single entries that need only the HTTP port of a node. */
abstract class EntryApiContract {

    /** A version that no entry reaches, although versions increase across all tests of one context. */
    private static final String ANOTHER = "\"7777777777\"";

    private static final AtomicInteger CACHES = new AtomicInteger();

    private final HitSource source;
    final Http http;
    final ElapsedTime elapsed = new ElapsedTime();
    final String name = "users-" + CACHES.incrementAndGet();
    final String cache = "/api/v1/caches/" + name;
    final String alice = cache + "/entries/alice";

    EntryApiContract(int port, HitSource source) {
        this.source = source;
        http = new Http(port);
    }

    @BeforeEach
    void create() {
        http.put(cache, "{}");
    }

    Http.Answer put(String path, String value, String... headers) {
        return http.send(
                http.request(path, headers).header("Content-Type", "text/plain").PUT(BodyPublishers.ofString(value)));
    }

    private String written(String key, String type) {
        var path = cache + "/entries/" + key;
        var answer = http.send(http.request(path).header("Content-Type", type).PUT(BodyPublishers.ofString("{}")));
        assertThat(answer.status()).isEqualTo(201);
        return path;
    }

    static String lease(Http.Answer answer) {
        var header = answer.header("Fill-Lease");
        assertThat(header).as(answer.text()).isNotNull();
        return header;
    }

    @Test
    void anEntryIsReadAsItWasWritten() {
        var written = put(alice, "grüß", "Cache-Control", "max-age=60", "Cache-Tag", "people, vip");

        var read = http.get(alice);

        assertThat(written.status()).isEqualTo(201);
        assertThat(written.header("Location")).isEqualTo(alice);
        assertThat(read.status()).isEqualTo(200);
        assertThat(read.text()).isEqualTo("grüß");
        assertThat(read.header("ETag")).isEqualTo(written.header("ETag"));
        elapsed.assertAge(read, 0);
        assertThat(read.header("Cache-Control")).isEqualTo("no-cache");
        assertThat(read.header("Cache-Tag")).isEqualTo("people vip");
        elapsed.assertHit(read, 60, source.detail());
        assertThat(read.header("X-Content-Type-Options")).isEqualTo("nosniff");
    }

    /** Client-supplied content must not run scripts in this origin. Types that a browser only displays are harmless. */
    @Test
    void storedContentCannotRunInABrowser() {
        var page = http.get(written("page", "text/html"));
        var data = http.get(written("data", "application/json"));

        assertThat(page.header("Content-Type")).startsWith("text/html");
        assertThat(page.header("Content-Security-Policy")).isEqualTo("sandbox");
        assertThat(page.header("X-Content-Type-Options")).isEqualTo("nosniff");
        assertThat(data.header("Content-Type")).isEqualTo("application/json");
        assertThat(data.header("Content-Security-Policy")).isNull();
        assertThat(data.header("X-Content-Type-Options")).isEqualTo("nosniff");
    }

    @Test
    void largeValueIsCompressedTransparently() {
        var large = "abcdefgh".repeat(10_000);
        put(alice, large);

        assertThat(http.get(alice).text()).isEqualTo(large);
        assertThat(http.get(cache + "/entries").json().at("/keys/0/bytes").asInt())
                .isLessThan(large.length() / 10);
    }

    @Test
    void headReturnsTheSameHeadersWithoutTheValue() {
        var written = put(alice, "1");

        var head = http.send(http.request(alice).method("HEAD", BodyPublishers.noBody()));

        assertThat(head.status()).isEqualTo(200);
        assertThat(head.text()).isEmpty();
        assertThat(head.header("ETag")).isEqualTo(written.header("ETag"));
        assertThat(head.header("Content-Length")).isEqualTo("1");
    }

    @Test
    void keyMayBeAnyPercentEncodedText() {
        var path = cache + "/entries/a%2Fb%20%C3%B6%3F";
        var written = put(path, "1");

        assertThat(written.status()).isEqualTo(201);
        assertThat(written.header("Location")).isEqualTo(path);
        assertThat(http.get(path).text()).isEqualTo("1");
        assertThat(http.get(cache + "/entries").json().at("/keys/0/key").asString())
                .isEqualTo("a/b ö?");
    }

    @Test
    void matchingEtagReturnsNotModified() {
        var etag = put(alice, "1").header("ETag");

        var same = http.get(alice, "If-None-Match", ANOTHER + ", W/" + etag);
        var other = http.get(alice, "If-None-Match", ANOTHER);

        assertThat(same.status()).isEqualTo(304);
        assertThat(same.text()).isEmpty();
        assertThat(same.header("ETag")).isEqualTo(etag);
        assertThat(other.status()).isEqualTo(200);
    }

    /** A list may be split across several header fields with the same name (RFC 9110, 5.3). */
    @Test
    void repeatedHeaderLinesAreCombined() {
        var etag = put(alice, "1", "Cache-Tag", "people", "Cache-Tag", "vip").header("ETag");

        assertThat(http.get(alice).header("Cache-Tag")).isEqualTo("people vip");
        assertThat(http.get(alice, "If-None-Match", ANOTHER, "If-None-Match", etag)
                        .status())
                .isEqualTo(304);
    }

    @Test
    void conditionalWriteActsAsCompareAndSet() {
        var first = put(alice, "1", "If-None-Match", "*").header("ETag");

        var second = put(alice, "2", "If-Match", first);
        var late = put(alice, "3", "If-Match", first);
        var again = put(alice, "4", "If-None-Match", "*");
        var none = put(cache + "/entries/bob", "5", "If-Match", "*");

        assertThat(second.status()).isEqualTo(204);
        assertThat(late.status()).isEqualTo(412);
        assertThat(late.code()).isEqualTo("version-differs");
        assertThat(late.header("ETag")).isEqualTo(second.header("ETag"));
        assertThat(again.status()).isEqualTo(412);
        assertThat(none.status()).isEqualTo(412);
        assertThat(http.get(alice).text()).isEqualTo("2");
    }

    @Test
    void deleteSucceedsWhetherOrNotTheEntryExists() {
        var etag = put(alice, "1").header("ETag");

        var refused = http.delete(alice, "If-Match", ANOTHER);
        var done = http.delete(alice, "If-Match", etag);
        var again = http.delete(alice);

        assertThat(refused.status()).isEqualTo(412);
        assertThat(done.status()).isEqualTo(204);
        assertThat(again.status()).isEqualTo(204);
        assertThat(http.get(alice).code()).isEqualTo("entry-unknown");
        assertThat(http.get(alice).header("Cache-Status")).isEqualTo("n1; fwd=miss");
    }

    @Test
    void negativeEntryCanBeWrittenAndRead() {
        http.send(http.request(alice + "?absent=true").PUT(BodyPublishers.noBody()));

        var read = http.get(alice);

        assertThat(read.status()).isEqualTo(404);
        assertThat(read.code()).isEqualTo("entry-absent");
        elapsed.assertHit(read, 60, "absent");
        assertThat(put(alice, "1", "If-None-Match", "*").status()).isEqualTo(201);
    }

    @Test
    void jitterShortensTheTtlWithinItsLimit() {
        http.put(cache, "{\"ttl\": \"100s\", \"jitter\": 50}");
        for (int i = 0; i < 20; i++) {
            put(cache + "/entries/key" + i, "1");
        }

        var ages = new TreeSet<String>();
        for (int i = 0; i < 20; i++) {
            var status = http.get(cache + "/entries/key" + i).header("Cache-Status");
            var ttl = status.replaceAll(".*ttl=(\\d+);.*", "$1");
            assertThat(Long.parseLong(ttl)).isBetween(49 - elapsed.seconds(), 100L);
            ages.add(ttl);
        }
        assertThat(ages).hasSizeGreaterThan(3);
    }

    @Test
    void onlyOneMissGetsTheFillLease() {
        var plain = http.get(alice);
        var first = http.get(alice, "Prefer", "wait=0");
        var second = http.get(alice, "Prefer", "wait=0");
        var filled = put(alice, "1", "Fill-Lease", lease(first));
        var twice = put(alice, "2", "Fill-Lease", lease(first));

        assertThat(plain.header("Fill-Lease")).isNull();
        assertThat(first.status()).isEqualTo(404);
        assertThat(second.status()).isEqualTo(404);
        assertThat(second.header("Fill-Lease")).isNull();
        assertThat(Long.parseLong(second.header("Retry-After"))).isBetween(10 - elapsed.seconds(), 10L);
        assertThat(second.header("Cache-Status")).isEqualTo("n1; fwd=miss; detail=fill-pending");
        assertThat(filled.status()).isEqualTo(201);
        assertThat(twice.code()).isEqualTo("fill-lease-void");
    }

    @Test
    void returningAFillLeaseRequiresAValidLease() {
        assertThat(http.delete(alice + "/fill-lease").text()).contains("Fill-Lease is missing");
        assertThat(http.delete(alice + "/fill-lease", "Fill-Lease", "mine").status())
                .isEqualTo(400);
    }

    @Test
    void otherReadersWaitForTheFill() throws Exception {
        var lease = lease(http.get(alice, "Prefer", "wait=0"));
        var waiting = CompletableFuture.supplyAsync(() -> http.get(alice, "Prefer", "wait=20"));

        put(alice, "1", "Fill-Lease", lease);

        assertThat(waiting.get(10, TimeUnit.SECONDS).text()).isEqualTo("1");
    }

    @Test
    void deleteInvalidatesTheFillLease() {
        var lease = lease(http.get(alice, "Prefer", "wait=0"));
        http.delete(alice);

        var refused = put(alice, "old", "Fill-Lease", lease);

        assertThat(refused.code()).isEqualTo("fill-lease-void");
        assertThat(http.get(alice, "Prefer", "wait=0").header("Fill-Lease")).isNotNull();
    }

    @Test
    void purgeInvalidatesFillsOfTaggedEntriesAndTheRefusalEndsTheLease() {
        var lease = lease(http.get(alice, "Prefer", "wait=0"));
        http.post(cache + "/tags/people/purge", "");

        assertThat(put(alice, "old", "Fill-Lease", lease, "Cache-Tag", "people").code())
                .isEqualTo("fill-lease-void");
        assertThat(http.get(alice, "Prefer", "wait=0").header("Fill-Lease")).isNotNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {"delete", "purge"})
    void invalidatedLoadsKeepTheLeaseExclusive(String change) {
        for (int round = 0; round < 4; round++) {
            var lease = lease(http.get(alice, "Prefer", "wait=0"));
            assertThat(http.get(alice, "Prefer", "wait=0").header("Fill-Lease")).isNull();
            var unused = change.equals("delete") ? http.delete(alice) : http.post(cache + "/tags/people/purge", "");

            assertThat(put(alice, "old", "Fill-Lease", lease, "Cache-Tag", "people")
                            .code())
                    .isEqualTo("fill-lease-void");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "40s, 50s, '', '', 40",
        "0s, 50s, '', '', 50",
        "40s, 50s, '; ttl=10; value-ttl=30s', '', 30",
        "40s, 50s, '; value-ttl=1h', '', 50",
        "40s, 50s, '; value-ttl=0s', '', 50",
        "40s, 50s, '', &ttl=90s, 90"
    })
    void loadedAbsenceLastsNoLongerThanAValue(
            String ttl, String negative, String parameters, String query, int seconds) {
        http.put(cache, "{\"ttl\": \"%s\", \"negativeTtl\": \"%s\"}".formatted(ttl, negative));
        var lease = lease(http.get(alice, "Prefer", "wait=0"));

        put(alice + "?absent=true" + query, "", "Fill-Lease", lease + parameters);

        elapsed.assertHit(http.get(alice), seconds, "absent");
    }

    /** RFC 7240, 2: preferences that cannot be met are ignored. */
    @ParameterizedTest
    @ValueSource(strings = {"wait=soon", "wait", "refresh-ahead=5", "refresh-ahead=x", "return=minimal"})
    void invalidPreferenceIsIgnored(String preference) {
        var missed = http.get(alice, "Prefer", preference);

        assertThat(missed.status()).isEqualTo(404);
        assertThat(missed.header("Fill-Lease")).isNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {"wait=100", "wait=99999999999999999999", "Wait=\"100\"; foo=1, wait=soon"})
    void readWaitIsCappedBelowProxyTimeouts(String preference) {
        var request = new MockHttpServletRequest("GET", alice);
        request.addHeader("Prefer", preference);

        assertThat(ReadHeaders.parse(request).timeout()).isEqualTo(Duration.ofSeconds(45));
        assertThat(http.get(alice, "Prefer", preference).header("Fill-Lease")).isNotNull();
    }

    @Test
    void tagsAreParsedFromListsAndUnquoted() {
        var tag = put(alice, "1").header("ETag");
        var bare = tag.replace("\"", "");

        for (var header : List.of(tag, bare, "W/" + tag, "\"0\", " + tag, "0," + bare, "*")) {
            assertThat(http.get(alice, "If-None-Match", header).status())
                    .as(header)
                    .isEqualTo(304);
        }
        assertThat(http.get(alice, "If-None-Match", bare + "0").status()).isEqualTo(200);
        assertThat(put(alice, "2", "If-Match", bare).status()).isEqualTo(204);
    }

    @Test
    void encodedOrPartialBodyIsRefused() {
        var coded = put(alice, "1", "Content-Encoding", "gzip");
        var part = put(alice, "1", "Content-Range", "bytes 0-0/2");
        var plain = put(alice, "1", "Content-Encoding", "identity");

        assertThat(coded.status()).isEqualTo(415);
        assertThat(coded.header("Accept-Encoding")).isEqualTo("identity");
        assertThat(part.status()).isEqualTo(400);
        assertThat(plain.status()).isEqualTo(201);
    }

    @Test
    void numberOfTagsIsLimited() {
        var tags =
                IntStream.range(0, CacheLimits.TAGS_MAX).mapToObj(i -> "t" + i).collect(Collectors.joining(" "));

        assertThat(put(alice, "1", "Cache-Tag", tags).status()).isEqualTo(201);
        assertThat(put(alice, "1", "Cache-Tag", tags + " more").status()).isEqualTo(400);
    }

    @Test
    void absentParameterMustBeBoolean() {
        assertThat(put(alice + "?absent=perhaps", "1").status()).isEqualTo(400);
        assertThat(put(alice + "?absent=false", "1").status()).isEqualTo(201);
        assertThat(put(alice + "?absent", "").status()).isEqualTo(204);
        assertThat(http.get(alice).code()).isEqualTo("entry-absent");
    }

    @Test
    void writeWithAnInvalidFencingTokenIsRejected() {
        var refused = put(alice, "1", "If-Fence", "lock=nobody-has-it;token=7");

        assertThat(refused.status()).isEqualTo(412);
        assertThat(refused.code()).isEqualTo("guard-failed");
        assertThat(http.get(alice).status()).isEqualTo(404);
    }

    @Test
    void idempotencyKeyReuseForADifferentRequestIsRejected() {
        var key = "key-" + name;
        put(alice, "1", "Idempotency-Key", key);

        var otherTags = put(alice, "1", "Idempotency-Key", key, "Cache-Tag", "people");

        assertThat(otherTags.status()).isEqualTo(422);
        assertThat(otherTags.code()).isEqualTo("idempotency-key-reused");
    }

    @Test
    void ttlParameterOverridesHeaders() {
        put(alice + "?ttl=5m", "1", "Cache-Control", "max-age=60");
        http.post(cache + "/entries/hits/increment?ttl=2m", "{}");

        elapsed.assertHit(http.get(alice), 300, source.detail());
        elapsed.assertHit(http.get(cache + "/entries/hits"), 120, source.detail());
        assertThat(put(alice + "?ttl=5", "1").detail()).contains("\"ttl\"");
    }

    @ParameterizedTest
    @ValueSource(strings = {"max-age=soon", "max-age=-1", "max-age=99999999999", "stale-while-revalidate="})
    void lifetimeDirectivesMustBeSeconds(String control) {
        var refused = put(alice, "1", "Cache-Control", control);

        assertThat(refused.status()).as(refused.text()).isEqualTo(400);
    }

    @Test
    void aValueThatIsTooLargeIsRefused() {
        var refused = put(alice, "x".repeat((1 << 20) + 1));

        assertThat(refused.status()).isEqualTo(413);
        assertThat(put(alice, "x".repeat(1 << 20)).status()).isEqualTo(201);
    }

    @Test
    void binaryValuesArePreserved() {
        http.send(http.request(alice)
                .header("Content-Type", "application/json")
                .PUT(BodyPublishers.ofByteArray("{broken".getBytes(StandardCharsets.UTF_8))));

        assertThat(http.get(alice).text()).isEqualTo("{broken");
        assertThat(http.get(alice).header("Content-Type")).isEqualTo("application/json");
    }
}
