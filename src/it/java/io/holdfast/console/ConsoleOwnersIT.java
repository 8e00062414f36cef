package io.holdfast.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Identifies holders and waiters in the console, and explains their waits. */
class ConsoleOwnersIT extends ConsoleScenario {

    /** A lock-delay outlasts a test, so each has a lock of its own. */
    private final String lock = "ui." + UUID.randomUUID();

    @Test
    void forcedReleaseAffectsOnlyTheHolderThatIsShown() {
        var first = openSession("ui-first");
        var second = openSession("ui-second");
        acquire(lock, first, "", "S");
        acquire(lock, first, "colleague", "S");
        acquire(lock, second, "", "S");
        var overtakable = Map.of("session", openSession("ui-writer"), "wait", "5m", "strategy", "skip");
        var ticket = api.post("/locks/" + lock + "/acquire?poll=0s", overtakable)
                .required("ticket")
                .asString();
        console.open("waits/" + ticket, "Because session " + start(first) + " has held");

        console.click("Force release of " + lock);
        assertThat(console.dialog().getByLabel("Affected")).containsText(start(first));
        var late = openSession("ui-late");
        acquire(lock, late, "", "S");
        console.submit(Map.of("reason", "stuck", "confirmed", lock), "Release now", "force-released from 1 holder.");

        var holders = api.get("/locks/" + lock).path("holders");
        assertThat(holders.findValuesAsString("session")).containsExactly(first, second, late);
        assertThat(holders.findValuesAsString("owner")).containsExactly("colleague", "", "");
    }

    @Test
    void waitsForALockDelayAreExplainedAndListed() {
        acquire(lock, openSession("ui-anna"), "anna", "X");
        var ben = openSession("ui-ben");
        acquire(lock + ".held", ben, "ben", "X");
        var direct = ticket(lock, ben, "ben");
        var indirect = ticket(lock + ".held", openSession("ui-cleo"), "cleo");
        api.post("/locks/" + lock + "/force-release", "{reason: 'stuck', lockDelay: '60s'}");

        console.open("waits/" + direct, "Why is ben waiting?", "Because of the lock-delay or minimum hold of " + lock);
        console.open("waits/" + indirect, "Because ben has held", ", and waits for the lock-delay");
        console.awaitAbsent("is not waiting");
        console.open("waits", "2 owners are waiting");
        assertThat(panel("Waiting for a lock-delay")).containsText("ben " + start(ben));
    }

    @Test
    void ownersWithoutNamesAreToldApartByTheirSessions() {
        var one = openSession("ui-one");
        var other = openSession("ui-other");
        acquire(lock + ".a", one, "", "X");
        acquire(lock + ".b", other, "", "X");
        ticket(lock + ".b", one, "");
        console.open("waits", "session " + start(one) + " waits for", "session " + start(other) + " is not waiting");
        assertThat(page.locator(".picture .root")).hasText("session " + start(other));

        api.send(
                "POST",
                "/locks/" + lock + ".a/acquire?poll=0s",
                "{\"session\":\"%s\",\"wait\":\"5m\"}".formatted(other));

        console.await(
                "session " + start(one) + " → " + lock + ".b → session " + start(other),
                "session " + start(other) + " → " + lock + ".a → session " + start(one));
    }

    @Test
    void longListsOfOwnersStateTheirSizeAndOfferTheRest() {
        var session = openSession("ui-many");
        api.put("/semaphores/" + lock, "{permits: 1}");
        for (int i = 0; i < 103; i++) {
            var owner = "owner-" + i;
            acquire(lock, session, owner, "X");
            api.post(
                    "/semaphores/" + lock + "/acquire?poll=0s",
                    Map.of("session", session, "owner", owner, "wait", "5m"));
            api.post(
                    "/elections/" + lock + "/campaign?poll=0s",
                    Map.of("session", session, "candidate", owner, "wait", "5m"));
            api.put("/groups/" + lock + "/members/" + owner, Map.of("session", session));
        }

        for (var list : new String[] {"locks/", "semaphores/", "elections/"}) {
            console.open(list + lock, ": the first 100 of 102");
            console.click("Show all");
            console.awaitAbsent(": the first");
            assertThat(console.row("owner-102")).hasCount(1);
        }
        console.open("groups/" + lock, "Members: 100 of 103");
        console.click("Next page");
        console.await("Members: 3 of 103", "owner-102");
    }

    private Locator panel(String title) {
        return page.locator("section[aria-label^='" + title + "']");
    }

    private static String start(String session) {
        return session.substring(0, 8);
    }

    private String ticket(String name, String session, String owner) {
        return acquire(name, session, owner, "X").required("ticket").asString();
    }

    /** Acquires the lock, or joins its queue. */
    private JsonNode acquire(String name, String session, String owner, String mode) {
        return api.post(
                "/locks/" + name + "/acquire?poll=0s",
                Map.of("session", session, "owner", owner, "mode", mode, "wait", "5m"));
    }
}
