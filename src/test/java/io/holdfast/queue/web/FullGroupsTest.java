package io.holdfast.queue.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.web.EdgeTest;
import io.holdfast.web.InMemoryCoordinationGroup;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.web.server.LocalServerPort;

@EdgeTest
class FullGroupsTest {

    private final QueueCalls calls;

    FullGroupsTest(@Autowired InMemoryCoordinationGroup consensus, @LocalServerPort int port) {
        consensus.lead();
        calls = new QueueCalls(port);
    }

    @AfterEach
    void deleteQueue() {
        calls.delete("queues/$q");
    }

    private List<String> groups(String query, String pointer) {
        return QueueCalls.each(calls.get("queues/$q/groups" + query).path("groups"), pointer);
    }

    @Test
    void groupThatDeadLettersHaveFilledIsListedAndCounted() {
        calls.put("q", "{'groupMessagesMax':2}");
        for (int i = 0; i < 2; i++) {
            calls.post("queues/$q/messages?group=acme", "1");
            var receipt =
                    calls.post("queues/$q/receive", "{'wait':'20s'}").json().at("/messages/0/receipt");
            calls.post("queues/$q/receipts/" + receipt.asString() + "/dead", "{}");
        }
        calls.post("queues/$q/messages?group=beta", "1");

        assertThat(calls.post("queues/$q/messages?group=acme", "1").status()).isEqualTo(429);
        assertThat(groups("", "/full")).containsExactly("true", "false");
        assertThat(groups("?sort=-ready", "/group")).containsExactly("beta", "acme");
        assertThat(groups("?full=true", "/group")).containsExactly("acme");
        assertThat(calls.stat("q", "/fullGroups")).isEqualTo("1");
        assertThat(calls.get("queues?stats=true&prefix=$")
                        .at("/queues/0/stats/fullGroups")
                        .asInt())
                .isEqualTo(1);

        calls.put("q", "{'groupMessagesMax':1}");
        assertThat(calls.stat("q", "/fullGroups")).isEqualTo("2");
        calls.post("queues/$q/purge", "{'group':'acme'}");
        assertThat(groups("?full=true", "/group")).containsExactly("beta");
    }

    @Test
    void fullExcludesOtherSelections() {
        calls.put("q", "{}");

        for (var other : List.of("paused=true", "sort=-ready")) {
            assertThat(calls.get("queues/$q/groups?full=true&" + other)
                            .path("detail")
                            .asString())
                    .contains("\"full\"");
        }
    }
}
