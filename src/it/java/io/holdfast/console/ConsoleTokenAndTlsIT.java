package io.holdfast.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.AriaRole;
import com.nimbusds.jose.jwk.RSAKey;
import io.holdfast.fixture.ConsolePage;
import io.holdfast.fixture.InBrowser;
import io.holdfast.fixture.Lane;
import io.holdfast.harness.ClientAccess;
import io.holdfast.harness.ClusterPlan;
import io.holdfast.harness.FailureArtifacts;
import io.holdfast.harness.ProcessCluster;
import io.holdfast.security.FakeIssuer;
import io.holdfast.testing.Authority;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Uses the console as in a company: over TLS and HTTP/2, with the token of an issuer. */
@InBrowser
@DisabledOnOs(OS.WINDOWS)
@Tag(Lane.INTERFACES)
class ConsoleTokenAndTlsIT {

    private static final String ADMIN_KEY = "hf_00000000000000cc_" + "A".repeat(43);
    private static final FakeIssuer ISSUER = new FakeIssuer();

    @RegisterExtension
    static final FailureArtifacts ARTIFACTS = new FailureArtifacts();

    private static RSAKey signingKey;
    private static String origin;

    @BeforeAll
    static void start(@TempDir Path secrets) {
        ISSUER.start();
        signingKey = ISSUER.newKey("first");
        var authority = Authority.of(secrets, "n1,127.0.0.1");
        var issuer = "holdfast.security.issuers.company.";
        var cluster = ARTIFACTS.of(ProcessCluster.withoutRelays(ClusterPlan.of("console-tls", 1)
                .watchedBy(new ClientAccess(authority.trusted(), ADMIN_KEY))
                .withPeerTls(authority)
                .with("server.ssl.bundle", "node")
                .with("server.http2.enabled", true)
                .with("holdfast.security.authentication", "required")
                .with("holdfast.security.cluster-secret", "c".repeat(64))
                .with("holdfast.security.admin-key", ADMIN_KEY)
                .with(issuer + "uri", ISSUER.uri())
                .with(issuer + "audiences", "holdfast")
                .with(issuer + "mappings[0].claim", "roles")
                .with(issuer + "mappings[0].value", "billing")
                .with(issuer + "mappings[0].role", "operator")
                .with(issuer + "mappings[0].rules", "queue:billing.")));
        cluster.start("n1");
        cluster.awaitReady("n1");
        origin = cluster.url("n1").toString();
    }

    @AfterAll
    static void stopIssuer() {
        ISSUER.stop();
    }

    @Test
    void tokenGrantsThePagesAndActionsOfItsMapping(Page page) {
        var console = new ConsolePage(page, origin);
        console.open("queues");

        console.signIn(ISSUER.token(signingKey, "billing"));

        console.await("jwt.company:carol");
        assertThat(page.locator(".bar nav")).not().containsText("caches");
        console.click("Create queue");
        console.submit(Map.of("name", "payroll.jobs"), "Create", "may not");
        console.submit(Map.of("name", "billing.jobs"), "Create", "billing.jobs was created.");
        console.click("Send message");
        console.submit(Map.of("body", "1"), "Send", "was sent.");
        console.open("queues/billing.jobs", "1 message ready");
    }

    @Test
    void rejectedTokenIsExplained(Page page) {
        var console = new ConsolePage(page, origin);
        console.open("queues");

        console.signIn(ISSUER.token(signingKey, "visitor"));

        assertThat(page.getByRole(AriaRole.ALERT)).containsText("mapping");
    }

    @Test
    void allRequestsAndCommandsUseTls(Page page) {
        var requested = new ArrayList<String>();
        page.onRequest(request -> requested.add(request.url()));
        var console = new ConsolePage(page, origin);

        page.navigate(origin);
        console.signIn(ADMIN_KEY);

        console.await("Raft groups");
        console.click("curl");
        assertThat(page.locator("pre.command")).containsText(origin + "/api/v1/");
        assertThat(page.evaluate("performance.getEntriesByType('navigation')[0].nextHopProtocol"))
                .isEqualTo("h2");
        page.navigate(origin + "/console/to/swagger-ui");
        page.locator(".opblock-tag[data-tag=Locks]").waitFor();
        assertThat(origin).startsWith("https:");
        assertThat(requested).filteredOn(url -> url.startsWith("http")).allMatch(url -> url.startsWith(origin + '/'));
    }
}
