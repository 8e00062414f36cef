package io.holdfast.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.fixture.Browser;
import io.holdfast.fixture.Lane;
import io.holdfast.fixture.SharedCluster;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests Swagger UI on a follower in a browser: it lists and filters the operations, executes one, shows the response
 * or the invalid input inside the window, and contacts no other host. Skipped without Chromium; with {@code
 * -Dholdfast.browser=required}, fails instead.
 */
@DisabledOnOs(OS.WINDOWS)
@Order(SharedCluster.LAST)
@Tag(Lane.INTERFACES)
class SwaggerPageIT {

    /** Waits up to 30 seconds for a condition on the page. */
    private static final String UNTIL = """
            const until = async (what) => {
              for (let i = 0; i < 300; i++) {
                const found = what();
                if (found) return found;
                await new Promise(resolve => setTimeout(resolve, 100));
              }
              throw new Error('never: ' + what + ' in ' + document.body.innerText.slice(0, 2000));
            };
            """;

    @TempDir
    private Path profile;

    @BeforeAll
    static void requireBrowser() {
        boolean required = "required".equals(System.getProperty("holdfast.browser"));
        assumeTrue(required || Browser.installed().isPresent(), "no Chromium is installed");
    }

    @Test
    void swaggerUiExecutesAnOperationOnAFollower() throws Exception {
        int follower = SharedCluster.follower();
        var origin = "http://127.0.0.1:" + SharedCluster.launcher().httpPort(follower);

        try (var browser = Browser.start(Browser.installed().orElseThrow(), profile)) {
            browser.show(1920, 950, "light");
            browser.open(origin + "/swagger-ui/index.html");
            var tags = browser.run(UNTIL + """
                    await until(() => document.querySelector('.opblock-tag'));
                    return [...document.querySelectorAll('.opblock-tag')].map(tag => tag.dataset.tag).join(' ');""");
            var opened = browser.run(UNTIL + """
                    const steps = [...document.querySelectorAll('.info details a')];
                    steps.find(step => step.textContent === 'Take a lock with one request').click();
                    await until(() => document.querySelector('#operations-Locks-acquireLock.is-open'));
                    return [...document.querySelectorAll('.opblock')].map(one => one.id).join(' ');""");
            var answered = browser.run(UNTIL + """
                    const block = document.querySelector('#operations-Locks-acquireLock');
                    (await until(() => block.querySelector('.try-out__btn'))).click();
                    const execute = await until(() => block.querySelector('.execute'));
                    block.scrollIntoView();
                    execute.click();
                    const live = await until(() => block.querySelector('.live-responses-table tbody .response-col_status'));
                    await until(() => /[0-9]{3}/.test(live.innerText));
                    const details = block.querySelector('.live-responses-table');
                    await until(() => details.innerText.includes('holdfast-node') && details.innerText.includes('state'));
                    await until(() => live.getBoundingClientRect().top >= 0 && live.getBoundingClientRect().top < innerHeight);
                    return live.innerText + ' ' + details.innerText;""");
            var buttonBottom = browser.run("""
                    const block = document.querySelector('#operations-Locks-acquireLock');
                    block.scrollIntoView();
                    return Math.floor(block.querySelector('.execute').getBoundingClientRect().bottom);""");
            browser.run("""
                    const body = document.querySelector('#operations-Locks-acquireLock textarea');
                    body.focus();
                    body.select();
                    document.execCommand('delete');""");
            browser.run(UNTIL + """
                    const block = document.querySelector('#operations-Locks-acquireLock');
                    block.querySelector('.execute').click();
                    const missingBody = await until(() => block.querySelector('textarea.invalid'));
                    await until(() => Math.abs(missingBody.getBoundingClientRect().top) < 1);""");
            browser.run("document.querySelector('.operation-filter-input').focus();");
            browser.type("semaph");
            var filtered = browser.run(UNTIL + """
                    await until(() => document.querySelectorAll('.opblock-tag').length === 1);
                    return document.querySelector('.opblock-tag').dataset.tag;""");

            assertThat(tags.asString()).startsWith("Locks Queues Caches ");
            assertThat(opened.asString())
                    .startsWith("operations-Locks-acquireLock ")
                    .endsWith("operations-Locks-forceRelease");
            assertThat(answered.asString())
                    .startsWith("200")
                    .contains("\"state\": \"HELD\"", "\"owner\": \"alice\"")
                    .containsIgnoringCase("holdfast-leader: ")
                    .containsIgnoringCase("holdfast-node: n" + follower);
            assertThat(buttonBottom.asInt())
                    .as("the button for a second request")
                    .isBetween(0, 950);
            assertThat(filtered.asString()).isEqualTo("Semaphores");
            assertThat(browser.requested())
                    .isNotEmpty()
                    .allMatch(url -> url.startsWith(origin + '/')
                            || url.startsWith("data:")
                            || url.startsWith("blob:")
                            || url.equals("about:blank"));
        }
    }
}
