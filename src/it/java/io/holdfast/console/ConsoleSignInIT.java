package io.holdfast.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Route;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Signs in to the console with keys that are wrong or have few rights. */
class ConsoleSignInIT extends SecuredConsoleScenario {

    private static final String FORM = "This cluster requires an API key";
    private static final int SEVERAL_POLLS_MILLIS = 5_000;

    @Test
    void errorOfARejectedKeyStaysWhileThePagePolls() {
        page.clock().install();
        console.open("queues", FORM);
        assertThat(page.locator(".problem")).hasCount(0);

        console.signIn(adminKey().replace("hf_", "hf_0"));
        console.await("the key is unknown");
        page.clock().runFor(SEVERAL_POLLS_MILLIS);
        page.waitForResponse("**/api/v1/**", () -> page.clock().runFor(SEVERAL_POLLS_MILLIS))
                .finished();

        console.await("the key is unknown");
        assertThat(page.evaluate("sessionStorage.length")).isEqualTo(0);
    }

    @Test
    void lateRejectionOfAWrongKeyDoesNotSignOutTheRightOne() {
        var wrong = adminKey().replace("hf_", "hf_0");
        var held = new ArrayList<Route>();
        page.route("**/api/v1/**", route -> {
            if (route.request().headers().containsValue("Bearer " + wrong)) {
                held.add(route);
            } else {
                route.fallback();
            }
        });
        console.open("queues", FORM);
        console.signIn(wrong);
        page.waitForCondition(() -> !held.isEmpty());
        console.signIn(createKey("viewer", "reader"));
        console.await("viewer, reader", "All queues");

        List.copyOf(held).forEach(route -> route.fulfill(new Route.FulfillOptions().setResponse(route.fetch())));
        api.put("/queues/later", "{}");

        console.await("later", "viewer, reader");
    }

    @Test
    void menuHidesPagesThatTheKeyCannotRead() {
        signIn(createKey("billing", "writer", "lock:billing."));

        assertThat(page.locator(".bar nav a")).hasText(new String[] {"overview", "help", "locks", "sessions"});
    }
}
