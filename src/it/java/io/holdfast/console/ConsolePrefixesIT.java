package io.holdfast.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Lists what a key with several prefixes may read. */
class ConsolePrefixesIT extends SecuredConsoleScenario {

    @Test
    void listsHaveTheRowsOfEveryPrefixOnce() {
        for (var name : List.of("east.a", "north.a", "west.a")) {
            api.put("/caches/" + name, "{}");
            api.put("/queues/" + name, "{}");
        }
        api.post("/queues/west.a/messages", "1");
        signIn(createKey("team", "reader", "*:west.", "*:east.", "*:east.a"));
        var names = page.locator("td:first-child");

        console.open("caches");
        assertThat(names).hasText(new String[] {"east.a", "west.a"});

        console.open("caches?prefix=we");
        assertThat(names).hasText(new String[] {"west.a"});

        console.open("queues?sort=-Ready");
        assertThat(names).hasText(new String[] {"west.a", "east.a"});

        console.open("events?types=cache.created", "east.a", "west.a");
        assertThat(page.locator("td[data-head=Name]").first()).hasText("west.a");
        console.awaitAbsent("north.a");
    }
}
