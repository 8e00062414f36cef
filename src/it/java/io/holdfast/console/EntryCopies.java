package io.holdfast.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import java.util.stream.Stream;

/** The nodes and transitions on the page of a cache entry. */
record EntryCopies(Page page) {

    Locator card(String node) {
        return page.locator(".copy[data-node=" + node + "]");
    }

    void awaitState(String node, String state) {
        assertThat(card(node)).hasAttribute("data-state", state);
    }

    /** Waits until the node has these transitions, such as {@code S → I}, in this order. */
    void awaitTransitions(String node, String... oldestFirst) {
        var newestFirst = Stream.of(oldestFirst).toList().reversed().toArray(String[]::new);
        assertThat(page.locator(".transitions [data-node=" + node + "] .step")).containsText(newestFirst);
    }
}
