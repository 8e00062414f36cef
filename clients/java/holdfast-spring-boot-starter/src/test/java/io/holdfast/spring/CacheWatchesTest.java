package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.CacheEntry;
import io.holdfast.client.FakeNode;
import io.holdfast.client.Waits;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CacheWatchesTest {

    static class Billing {

        volatile Map<String, CacheEntry> settings = Map.of();

        @CacheWatch(cache = "config", prefix = "{billing}/")
        void reconfigure(Map<String, CacheEntry> entries) {
            settings = entries;
        }
    }

    static class WrongParameter {

        @CacheWatch(cache = "config")
        void reconfigure(Map<String, String> entries) {}
    }

    @Test
    void methodReceivesTheEntriesOfItsPrefix() throws IOException {
        try (var node = new FakeNode()) {
            var entry = Map.of("key", "{billing}/currency", "version", "7", "value", "RVVS", "valueEncoding", "base64");
            node.on(
                    "/caches/shop.config/view",
                    call -> call.target().endsWith("prefix=%7Bbilling%7D%2F")
                            ? FakeNode.Answer.json(200, Map.of("state", "s1", "entries", List.of(entry)))
                            : FakeNode.Answer.problem(503, "no-leader"));

            Applications.connectedTo(node.address())
                    .withPropertyValues("holdfast.client.name-prefix=shop.")
                    .withBean(Billing.class)
                    .run(context -> {
                        var billing = context.getBean(Billing.class);
                        Waits.eventually(() -> !billing.settings.isEmpty());
                        assertThat(billing.settings
                                        .get("{billing}/currency")
                                        .value()
                                        .text())
                                .isEqualTo("EUR");
                    });
        }
    }

    @Test
    void wrongParameterTypeFailsTheStartup() throws IOException {
        try (var node = new FakeNode()) {
            Applications.assertStartupFails(
                    Applications.connectedTo(node.address()).withBean(WrongParameter.class),
                    "take one Map<String, CacheEntry>");
        }
    }
}
