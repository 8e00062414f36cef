package io.holdfast.queue.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.web.EdgeTest;
import io.holdfast.web.Http;
import io.holdfast.web.InMemoryCoordinationGroup;
import io.holdfast.web.ReplicaDataGroups;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.web.server.LocalServerPort;
import tools.jackson.databind.JsonNode;

/** Tests searching and sorting of queues. */
@EdgeTest
class QueueListControllerTest {

    private static final String QUEUES = "/api/v1/queues";

    private final String prefix = "sorted" + UUID.randomUUID() + ".";
    private final ReplicaDataGroups groups;
    private final Http http;

    QueueListControllerTest(
            @Autowired InMemoryCoordinationGroup coordination,
            @Autowired ReplicaDataGroups groups,
            @LocalServerPort int port) {
        coordination.lead();
        this.groups = groups;
        http = new Http(port);
    }

    @Test
    void searchMatchesAllWordsInTheNameOrTheTopic() {
        create("Mail-EU", "{}", 0);
        create("mail-us", "{\"topic\":\"" + prefix + "zulu\"}", 0);
        create("sms-eu", "{}", 0);

        assertThat(allPages("search=MAIL")).containsExactly("Mail-EU", "mail-us");
        assertThat(allPages("search=+-eu++mail")).containsExactly("Mail-EU");
        assertThat(allPages("search=zulu")).containsExactly("mail-us");
        assertThat(allPages("search=.*")).isEmpty();
        assertThat(allPages("sort=-topic")).containsExactly("mail-us", "Mail-EU", "sms-eu");
        assertThat(page("search=mail&limit=1").path("total").asInt()).isEqualTo(2);
    }

    @Test
    void pagesFollowTheSumOfAllShardsAndBreakTiesByName() {
        create("a", "{}", 3);
        create("b", "{\"shards\":3}", 4);
        create("c", "{}", 0);
        create("d", "{}", 3);

        assertThat(allPages("sort=-ready")).containsExactly("b", "a", "d", "c");
        assertThat(allPages("sort=ready")).containsExactly("c", "a", "d", "b");
        assertThat(allPages("sort=-name")).containsExactly("d", "c", "b", "a");
    }

    @ParameterizedTest
    @EnumSource
    void everyStatisticFindsItsQueueAndIsShown(QueueStatistic statistic) {
        create("a", "{}", 0);
        var path = create("b", "{\"messagesMax\":10,\"visibility\":\"1h\"}", 1);
        var receipt = http.post(path + "/receive", "{}").json().at("/messages/0/receipt");
        http.post(path + "/settle", "{\"dead\":[{\"receipt\":" + receipt + "}]}");
        http.post(path + "/messages?group=busy", "{}");
        http.post(path + "/receive", "{}");
        List.of("group=busy", "group=idle", "delay=1h").forEach(query -> http.post(path + "/messages?" + query, "{}"));
        passASecond();

        var first = page("stats=true&sort=-" + statistic.field()).at("/queues/0");

        assertThat(first.path("queue").asString()).isEqualTo(prefix + "b");
        assertThat(first.path("stats").path(statistic.field()).asLong()).isPositive();
        assertThat(http.get(path + "/stats").json().path(statistic.field()).asLong())
                .isPositive();
    }

    @Test
    void pagesByAgeHaveEachQueueOnceAlthoughTimePasses() {
        for (var name : List.of("b", "c", "a")) {
            create(name, "{}", 1);
            passASecond();
        }

        assertThat(allPages("sort=-oldestReadyMillis")).containsExactly("b", "c", "a");
        assertThat(allPages("sort=oldestReadyMillis")).containsExactly("a", "c", "b");
    }

    @Test
    void queueIsFullFromARejectionUntilItHasRoom() {
        var path = create("a", "{\"bytesMax\":1048576}", 0);
        var body = '"' + "x".repeat(240_000) + '"';
        assertThat(IntStream.range(0, 5)
                        .map(_ -> http.post(path + "/messages", body).status()))
                .containsExactly(201, 201, 201, 201, 429);

        assertThat(page("stats=true").at("/queues/0/stats/usedPercent").asInt()).isEqualTo(100);
        assertThat(http.get(path + "/stats").json().path("full").asBoolean()).isTrue();

        http.put(path, "{\"bytesMax\":2097152}");

        assertThat(page("stats=true").at("/queues/0/stats/usedPercent").asInt()).isEqualTo(45);
        assertThat(http.get(path + "/stats").json().path("full").asBoolean()).isFalse();
    }

    @Test
    void groupThatCannotBeReadIsReported() {
        create("a", "{\"shards\":3}", 1);
        groups.group(1).beHere(false);
        try {
            assertThat(page("sort=-ready").path("unavailableGroups"))
                    .extracting(JsonNode::asString)
                    .containsExactly("data-1");
        } finally {
            groups.group(1).beHere(true);
        }
    }

    @Test
    void invalidInputIsRejectedWithItsCause() {
        create("a", "{}", 0);
        create("b", "{}", 0);
        var cursor = "cursor=" + page("sort=dead&limit=1").path("cursor").asString();

        Map.of(
                        "sort=size",
                        "must be one of name, topic, ready",
                        "sort=--dead",
                        "must be one of",
                        "search=" + "x".repeat(513),
                        "at most 512 characters",
                        "sort=-dead&" + cursor,
                        "another order",
                        cursor,
                        "another order")
                .forEach((query, cause) -> {
                    var response = http.get(QUEUES + "?" + query);
                    assertThat(response.status()).as(query).isEqualTo(400);
                    assertThat(response.detail()).contains(cause);
                });
    }

    private String create(String name, String settings, int messages) {
        var path = QUEUES + "/" + prefix + name;
        assertThat(http.put(path, settings).status()).isEqualTo(201);
        IntStream.range(0, messages).forEach(number -> http.post(path + "/messages?group=g" + number, "{}"));
        return path;
    }

    private JsonNode page(String query) {
        var response = http.get(QUEUES + "?prefix=" + prefix + "&" + query);
        assertThat(response.status()).as(response.text()).isEqualTo(200);
        return response.json();
    }

    private List<String> allPages(String query) {
        var names = new ArrayList<String>();
        var cursor = "";
        do {
            var page = page(query + "&limit=1&cursor=" + cursor);
            page.path("queues")
                    .forEach(queue -> names.add(queue.path("queue").asString().substring(prefix.length())));
            assertThat(names).doesNotHaveDuplicates();
            cursor = page.path("cursor").stringValue("");
            passASecond();
        } while (!cursor.isEmpty());
        return names;
    }

    private void passASecond() {
        IntStream.range(0, groups.count()).forEach(group -> groups.group(group).pass(Duration.ofSeconds(1)));
    }
}
