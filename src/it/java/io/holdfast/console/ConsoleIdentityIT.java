package io.holdfast.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.fixture.ConsolePage;
import io.holdfast.fixture.ResponseGate;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The console shows nothing of one API key to the next. */
class ConsoleIdentityIT extends SecuredConsoleScenario {

    @Test
    void dataOfARevokedKeyIsNotShownToTheNextKey() {
        api.put("/queues/a.jobs", "{}");
        var id =
                api.post("/queues/a.jobs/messages", "{salary: 4711}").path("id").asString();
        var first = api.post("/keys", "{principal: 'identity-a', role: 'writer', rules: ['queue:a.']}");
        var token = first.path("token").asString();
        signIn(token);
        console.open("queues/a.jobs/" + id, "salary");
        page.evaluate("globalThis.leftover = true");

        api.delete("/keys/" + first.path("key").asString());
        page.waitForCondition(() -> api.withKey(token).send("GET", "/me", "").status() == 401);
        console.click("Pause updates"); // reads at once
        page.locator("[name=key]").waitFor();
        console.signIn(createKey("identity-b", "writer", "queue:b."));

        console.await("identity-b, writer", "The caller may not do this");
        console.awaitAbsent("salary");
        assertThat(page.evaluate("globalThis.leftover")).isNull();
    }

    @Test
    void signOutDiscardsANewSecretAndReachesOtherTabs() {
        var other = new ConsolePage(page.context().newPage(), console.origin());
        other.open("queues");
        other.signIn(adminKey());
        other.await("All queues");
        signIn(adminKey());
        console.open("keys");
        console.click("Create key");
        console.submit(
                Map.of("principal", "identity-c", "rules", "lock:billing., queue:billing."), "Create", "Copy the key");
        assertThat(api.get("/keys?prefix=identity-c").at("/keys/0/rules").toString())
                .isEqualTo("[\"reader@lock:billing.\",\"reader@queue:billing.\"]");

        console.click("Sign out");

        other.await("This cluster requires an API key");
        console.await("Signed out.");
        console.signIn(adminKey());
        console.click("keys");
        console.await("identity-c");
        console.awaitAbsent("Copy the key");
    }

    @Test
    void keyWhoseSecretWasLostIsReportedAndNotCreatedTwice() {
        signIn(adminKey());
        console.open("keys");
        var gate = new ResponseGate(page, "POST", "/api/v1/keys");
        console.click("Create key");
        console.field("principal").fill("identity-d");
        console.click("Create");
        gate.lose();

        console.submit(Map.of(), "Create", "its secret was in a lost response");

        assertThat(api.get("/keys?prefix=identity-d").path("keys")).hasSize(1);
    }

    @Test
    void topicShowsTheSubscriptionsOfEveryPrefixOfTheKey() {
        for (var queue : new String[] {"a.copy", "b.copy", "c.copy"}) {
            api.put("/queues/" + queue, "{topic: 'news'}");
        }
        signIn(createKey("identity-e", "reader", "queue:a.", "queue:b.", "topic:news"));

        console.open("topics/news", "2 subscriptions. Only the queues that your key may read");

        assertThat(console.row("b.copy")).isVisible();
    }
}
