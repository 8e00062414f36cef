package io.holdfast.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.microsoft.playwright.Route;
import io.holdfast.fixture.NodeApi;
import org.junit.jupiter.api.Test;

/** Checks the order of the console's first page. */
class ConsoleOverviewIT extends ConsoleScenario {

    @Test
    void wallDisplayBeginsWithTheNodesAndThenTheCriticalFindings() {
        var report = "{status: 'critical', missing: [], omitted: {x: 2}, findings: [%s, %s, %s]}"
                .formatted(finding("x", "critical"), finding("x", "warning"), finding("y", "critical"));
        page.route(
                "**/cluster/diagnosis",
                route -> route.fulfill(new Route.FulfillOptions().setBody(NodeApi.json(report))));

        console.open("cluster?wall=true", "Findings");

        assertThat(page.locator("main h2")).hasText(new String[] {"Nodes", "Findings", "History"});
        assertThat(page.locator(".findings li"))
                .containsText(new String[] {"x is critical", "y is critical", "x is warning", "2 more findings"});
    }

    private static String finding(String code, String severity) {
        return "{code: '%1$s', severity: '%2$s', subject: {kind: 'cluster'}, summary: '%1$s is %2$s', docs: 'a.md'}"
                .formatted(code, severity);
    }
}
