package io.holdfast.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.assertions.LocatorAssertions.IsInViewportOptions;
import io.holdfast.fixture.InBrowser;
import io.holdfast.fixture.Lane;
import io.holdfast.fixture.SharedCluster;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Tests Swagger UI on a follower, in a browser. */
@InBrowser
@DisabledOnOs(OS.WINDOWS)
@Order(SharedCluster.LAST)
@Tag(Lane.INTERFACES)
class SwaggerPageIT {

    private final List<String> requested = new ArrayList<>();
    private int follower;
    private String origin;

    @BeforeEach
    void open(Page page) {
        follower = SharedCluster.follower();
        origin = "http://127.0.0.1:" + SharedCluster.launcher().httpPort(follower);
        page.onRequest(request -> requested.add(request.url()));
        page.setViewportSize(1920, 950);
        page.navigate(origin + "/swagger-ui/index.html");
        page.locator(".opblock-tag").first().waitFor();
    }

    @Test
    void operationIsExecutedWithItsResultInViewAndWithoutAnotherHost(Page page) {
        assertThat(page.locator(".opblock-tag > a").allTextContents()).startsWith("Locks", "Queues", "Caches");
        page.locator(".info details a:text-is('Take a lock with one request')").dispatchEvent("click");
        var operation = page.locator("#operations-Locks-acquireLock.is-open");
        operation.locator(".try-out__btn").click();
        assertThat(page.locator(".opblock").first()).hasId("operations-Locks-acquireLock");
        assertThat(page.locator(".opblock").last()).hasId("operations-Locks-forceRelease");

        var execute = operation.locator(".execute");
        execute.click();

        var response = operation.locator(".live-responses-table");
        var status = response.locator("tbody .response-col_status");
        assertThat(status).hasText("200");
        assertThat(status).isInViewport();
        for (var text : List.of(
                "\"state\": \"HELD\"", "\"owner\": \"alice\"", "holdfast-leader: ", "holdfast-node: n" + follower)) {
            assertThat(response).containsText(text);
        }
        operation.evaluate("block => block.scrollIntoView()");
        assertThat(execute).isInViewport(new IsInViewportOptions().setRatio(1));

        operation.locator("textarea").clear();
        execute.click();

        var missingBody = operation.locator("textarea.invalid");
        page.waitForCondition(() -> Math.abs(missingBody.boundingBox().y) < 1);
        assertThat(requested)
                .filteredOn(url -> url.startsWith("http"))
                .isNotEmpty()
                .allMatch(url -> url.startsWith(origin + '/'));
    }

    @Test
    void filterFindsTagsAndPathsInAnyCase(Page page) {
        var filter = page.getByPlaceholder("Filter by tag or path");
        var tags = page.locator(".opblock-tag > a");

        filter.fill("semaph");
        assertThat(tags).hasText(new String[] {"Semaphores"});

        filter.fill("Acquire");
        assertThat(tags).hasText(new String[] {"Locks", "Semaphores"});

        filter.fill("/locks/{name}/acquire");
        assertThat(tags).hasText(new String[] {"Locks"});
        tags.click();
        assertThat(page.locator(".opblock")).hasId("operations-Locks-acquireLock");
    }
}
