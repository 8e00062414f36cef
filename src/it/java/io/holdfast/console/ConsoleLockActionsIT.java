package io.holdfast.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Inspects and releases locks through the console. */
class ConsoleLockActionsIT extends ConsoleScenario {

    @Test
    void rootBlockerOfAWaitChainCanBeForceReleased() {
        var ben = openSession("ui-ben");
        acquire("ui.first", ben, "ben");
        acquire("ui.second", openSession("ui-cleo"), "cleo");
        acquire("ui.second", ben, "ben");
        var ticket = acquire("ui.first", openSession("ui-anna"), "anna")
                .path("ticket")
                .asString();
        console.open("waits/" + ticket, "Why is anna waiting?", "Because cleo has held ui.second", "is not waiting");

        console.click("Force release of ui.second");
        console.submit(
                Map.of("reason", "cleo is on holiday", "confirmed", "ui.first"),
                "Release now",
                "The name does not match.");
        console.submit(Map.of("confirmed", "ui.second"), "Release now", "ui.second was force-released from 1 holder.");

        console.await("Because ben has held ui.first", "cleo is on holiday");
    }

    @Test
    void allControlsAreReachableByKeyboard() {
        acquire("ui.ledger", openSession("ui-anna"), "anna");
        acquire("ui.ledger", openSession("ui-ben"), "ben");
        console.open("locks/ui.ledger", "Request release");
        page.evaluate("addEventListener('focusin', event => { event.target.reached = true; })");
        var controls = page.locator("a[href]:visible, button:visible, input:visible, select:visible");
        int count = (Integer) controls.evaluateAll("all => (window.controls = all).length");

        for (int i = 0; i <= count; i++) {
            page.keyboard().press("Tab");
        }
        assertThat((String) page.evaluate("controls.filter(one => !one.reached).map(one => one.outerHTML).join()"))
                .isEmpty();

        console.control("Request release").first().press("Enter");
        console.await("Request lock release");
        page.keyboard().type("closing");
        page.keyboard().press("Enter");

        console.await("Release requested from 1 holder of ui.ledger.", "release requested: closing");
    }

    @Test
    void followerShowsSessionExpiry() {
        openSession("ui-anna");

        console.open("sessions?prefix=ui-", "Expires in");
    }

    @Test
    void sessionCountsIncludeUnlistedLocks() {
        var session = openSession("ui-many");
        ManyLocks.acquire(api, session, 132);

        console.open("sessions/" + session, "Locks: the first 100 of 132");
    }

    @Test
    void waitGraphKeepsPodNameSuffixesVisible() {
        for (var pod : List.of("x2k4p", "m8q1z")) {
            acquire("ui.pods", openSession("ui-pod"), "billing-service-7d9f8b6c5-" + pod);
        }

        console.open("waits", "ui.pods");

        assertThat((String)
                        page.locator(".picture text").evaluateAll("all => all.map(one => one.firstChild.data).join()"))
                .contains("…", "-x2k4p", "-m8q1z");
    }

    /** Acquires the lock, or joins its queue. */
    private JsonNode acquire(String lock, String session, String owner) {
        return api.post(
                "/locks/" + lock + "/acquire?poll=0s", Map.of("session", session, "owner", owner, "wait", "5m"));
    }
}
