package io.holdfast.cache.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.web.EdgeTest;
import io.holdfast.web.Http;
import io.holdfast.web.InMemoryCoordinationGroup;
import io.holdfast.web.ReplicaDataGroups;
import java.net.http.HttpRequest.BodyPublishers;
import java.time.Duration;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.web.server.LocalServerPort;
import tools.jackson.databind.JsonNode;

@EdgeTest
class EntryEditControllerTest {

    private final Http http;
    private final String cache = "/api/v1/caches/edited-" + UUID.randomUUID();
    private final String entry = cache + "/entries/a";

    EntryEditControllerTest(@LocalServerPort int port) {
        http = new Http(port);
    }

    @BeforeEach
    void create(@Autowired InMemoryCoordinationGroup consensus, @Autowired ReplicaDataGroups groups) {
        consensus.lead();
        for (int i = 0; i < groups.count(); i++) {
            groups.group(i).lead(true);
            groups.group(i).beHere(true);
        }
        http.put(cache, "{}");
        var created = edit("""
                "base64": "YQ0KYg==", "contentType": "text/plain", "ttl": "1h", "staleWhileRevalidate": "5m",
                "tags": ["sale"]""");
        assertThat(created.status()).as(created.text()).isEqualTo(200);
    }

    private Http.Answer edit(String members, String... headers) {
        return http.send(http.request(cache + "/entries/edit", headers)
                .header("Content-Type", "application/json")
                .POST(BodyPublishers.ofString("{\"key\": \"a\", " + members + "}")));
    }

    private String current() {
        return "\"ifMatch\": \"" + line().path("version").asString() + "\", ";
    }

    private JsonNode line() {
        return http.get(entry + "/line").json();
    }

    @Test
    void omittedPartsAreKeptWithoutJitter() {
        http.put(cache, "{\"jitter\": 50}");

        for (int i = 0; i < 3; i++) {
            assertThat(edit(current() + "\"staleIfError\": \"1m\"").status()).isEqualTo(200);
        }

        var read = http.get(entry);
        assertThat(read.text()).isEqualTo("a\r\nb");
        assertThat(read.header("Content-Type")).isEqualTo("text/plain");
        assertThat(read.header("Cache-Tag")).isEqualTo("sale");
        assertThat(line().path("freshMillis").asLong()).isBetween(3_540_000L, 3_600_000L);
        assertThat(line().path("staleWhileRevalidateMillis").asLong()).isEqualTo(300_000);
        assertThat(line().path("staleIfErrorMillis").asLong()).isEqualTo(60_000);
    }

    @Test
    void newValueOfASoftPurgedEntryGetsItsOriginalLifetime() {
        http.post(cache + "/tags/sale/purge?mode=soft", "");
        assertThat(http.get(cache + "/entries?tag=sale")
                        .json()
                        .at("/keys/0/stale")
                        .asBoolean())
                .isTrue();

        edit(current() + "\"base64\": \"Yw==\"");

        assertThat(line().path("freshMillis").asLong()).isBetween(3_540_000L, 3_600_000L);
        assertThat(http.get(entry + "/probe").string("base64")).isEqualTo("Yw==");
        assertThat(http.get(cache + "/entries?tag=other").json().path("keys")).isEmpty();
    }

    @Test
    void staleEntryIsNotRenewedWithoutANewValue() {
        http.post(cache + "/tags/sale/purge?mode=soft", "");

        assertThat(edit(current() + "\"tags\": []").status()).isEqualTo(200);

        assertThat(line().path("freshMillis").asLong()).isLessThanOrEqualTo(1);
    }

    @Test
    void newValueIsFreshAlthoughTheStaleEntryWasEditedBefore(@Autowired ReplicaDataGroups groups) {
        http.post(cache + "/tags/sale/purge?mode=soft", "");
        edit(current() + "\"tags\": []");
        IntStream.range(0, groups.count()).forEach(group -> groups.group(group).pass(Duration.ofSeconds(1)));

        assertThat(edit(current() + "\"base64\": \"Yw==\"").status()).isEqualTo(200);

        assertThat(line().path("freshMillis").asLong(Long.MAX_VALUE)).isGreaterThan(60_000);
    }

    @Test
    void retryGetsItsFirstResultAndAnotherRequestAConflict() {
        var members = current() + "\"base64\": \"Yw==\"";
        var key = UUID.randomUUID().toString();
        var first = edit(members, "Idempotency-Key", key);

        assertThat(edit(members, "Idempotency-Key", key).text()).isEqualTo(first.text());
        assertThat(edit(members, "Idempotency-Key", key + "-2").status()).isEqualTo(412);
        assertThat(edit("\"base64\": \"Yw==\"").status()).isEqualTo(412);
    }

    @Test
    void badInputIsRefused() {
        assertThat(edit(current() + "\"node\": \"n99\"").text()).contains("must be one of", "n99");
        assertThat(edit(current() + "\"base64\": \"?\"").text()).contains("is not base64");
        assertThat(edit("\"ifMatch\": \"*\"").status()).isEqualTo(400);
        assertThat(http.get(entry + "/probe?node=n99").status()).isEqualTo(400);
    }
}
