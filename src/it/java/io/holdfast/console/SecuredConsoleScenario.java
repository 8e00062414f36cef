package io.holdfast.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import io.holdfast.fixture.NodeApi;
import io.holdfast.fixture.SecuredNode;
import java.util.List;
import java.util.Map;

/**
 * Tests the console of the {@link SecuredNode}. The browser starts signed out, and {@link #api} has the administrator's
 * key. After each test, all queues, caches, semaphores and sessions are deleted.
 */
abstract class SecuredConsoleScenario extends ConsoleScenario {

    @Override
    final int port() {
        return SecuredNode.shared().launcher().httpPort(1);
    }

    @Override
    final NodeApi api(int port) {
        return new NodeApi(port).withKey(adminKey());
    }

    @Override
    final List<String> ownPrefixes() {
        return List.of("");
    }

    static String adminKey() {
        return SecuredNode.shared().adminKey();
    }

    /** Creates an API key, and returns its secret. */
    final String createKey(String principal, String role, String... rules) {
        return api.post("/keys", Map.of("principal", principal, "role", role, "rules", List.of(rules)))
                .path("token")
                .asString();
    }

    /** Opens the console in a tab that is signed out, and signs in. */
    final void signIn(String credential) {
        console.open("cluster");
        console.signIn(credential);
        assertThat(page.locator("[name=key]")).hasCount(0);
    }
}
