package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import io.holdfast.api.ExampleClient;
import io.holdfast.api.HttpFile;
import io.holdfast.fixture.ConsolePage;
import io.holdfast.fixture.InBrowser;
import io.holdfast.fixture.Lane;
import io.holdfast.fixture.Launcher;
import io.holdfast.fixture.Launcher.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests the launcher's key commands and the key examples on a cluster that requires authentication. */
@DisabledOnOs(OS.WINDOWS)
@Tag(Lane.DELIVERY)
class KeysIT {

    private static final Duration SHORT = Duration.ofSeconds(60);
    private static final Duration LONG = Duration.ofMinutes(6);

    @TempDir
    private static Path home;

    private static Launcher launcher;

    @BeforeAll
    static void up() throws IOException {
        launcher = new Launcher(home);
        launcher.embedNodes();
        launcher.useLongTimeouts();
        launcher.set("HOLDFAST_SECURITY_AUTHENTICATION", "required");
        succeeded(launcher.run(LONG, "up"));
    }

    @AfterAll
    static void down() {
        launcher.run(LONG, "down");
    }

    @Test
    void keyIsCreatedUsedListedAndRevoked() {
        var token = succeeded(
                        launcher.run(SHORT, "keys", "create", "billing", "writer", "lock:billing.", "--ttl", "90d"))
                .strip();
        var id = token.split("_")[1];

        assertThat(token).matches("hf_[0-9a-f]{16}_[A-Za-z0-9_-]{43}");
        assertThat(succeeded(launcher.run(SHORT, "keys", "list")))
                .containsPattern(id + " +billing +writer +.*lock:billing\\.")
                .doesNotContain(token.substring(20));

        assertThat(succeeded(with(token, "./holdfast lock billing.close -- echo closed")))
                .contains("closed");
        assertThat(with(token, "./holdfast lock another.lock -- echo closed").output())
                .contains("billing may not")
                .doesNotContain("closed");
        assertThat(with(token, "./holdfast keys list").exitCode()).isNotZero();

        assertThat(succeeded(launcher.run(SHORT, "keys", "revoke", id))).contains(id + " is good for nothing");
        assertThat(succeeded(launcher.run(SHORT, "keys", "list"))).doesNotContain(id);
        var late = launcher.shell(
                SHORT,
                "for i in $(seq 50); do HOLDFAST_KEY=" + token
                        + " ./holdfast lock billing.close -- true || exit 9; sleep 0.2; done");
        assertThat(late.exitCode()).as(late.output()).isEqualTo(9);
        assertThat(late.output()).contains("revoked");
    }

    @Test
    @InBrowser
    void consoleShowsOnlyResourcesThatTheKeyCanAccess(Page page) {
        succeeded(with(adminKey(), "./holdfast queue create console.jobs"));
        succeeded(with(adminKey(), "./holdfast queue send console.jobs 'for consumers only'"));
        var reader = succeeded(launcher.run(SHORT, "keys", "create", "viewer", "reader"))
                .strip();

        var console = new ConsolePage(page, node(1));
        console.open("queues/console.jobs", "This cluster requires an API key");
        console.signIn(reader);
        console.await("1 message ready", "viewer, reader");
        assertThat(console.main().innerText())
                .contains("Acknowledged")
                .doesNotContain("for consumers only", "First messages", "Purge", "Pause");

        console.click("Sign out");
        console.await("This cluster requires an API key");
        assertThat((String) page.evaluate("JSON.stringify([sessionStorage, localStorage, document.cookie])"))
                .doesNotContain(reader);
    }

    @Test
    void aNodeThatIsRestartedWithoutTheSettingStillRequiresKeys() {
        succeeded(launcher.shell(
                LONG, "unset HOLDFAST_SECURITY_AUTHENTICATION; ./holdfast stop n3 && ./holdfast start n3"));

        assertThat(succeeded(launcher.shell(SHORT, "curl -s " + node(3) + "/api/v1/backup")))
                .contains("unauthenticated");
    }

    @Test
    void invalidKeyCommandsAreReported() {
        assertThat(launcher.run(SHORT, "keys", "create", "billing", "king").output())
                .contains("a role must be one of reader, writer");
        assertThat(launcher.run(SHORT, "keys", "revoke", "0123456789abcdef").exitCode())
                .isNotZero();
    }

    @TestFactory
    Stream<DynamicTest> keyExamplesReturnTheExpectedResponses() throws IOException {
        var file = HttpFile.read(Path.of("http-tests", "keys.http"));
        var client = new ExampleClient(file, Map.of("n1", node(1), "n2", node(2))).with(adminKey());
        return file.examples().stream()
                .map(example -> DynamicTest.dynamicTest(
                        example.title(), () -> assertThat(client.run(example)).isEmpty()));
    }

    @Test
    void auditLogOfEachNodePassesVerification() {
        succeeded(with(adminKey(), "./holdfast lock a.lock -- true"));

        for (var node : new String[] {"n1", "n2", "n3"}) {
            var trail = ".holdfast/" + node + "/data/audit/audit.jsonl";
            assertThat(home.resolve(trail)).exists();
            succeeded(launcher.run(SHORT, "audit", "verify", trail));
        }
    }

    private static String adminKey() {
        try {
            return Files.readString(home.resolve(".holdfast/admin-key")).strip();
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    private static Outcome with(String key, String line) {
        return launcher.shell(SHORT, "HOLDFAST_KEY=" + key + " " + line);
    }

    private static String succeeded(Outcome outcome) {
        assertThat(outcome.exitCode()).as(outcome.output()).isZero();
        return outcome.output();
    }

    private static String node(int number) {
        return "http://127.0.0.1:" + launcher.httpPort(number);
    }
}
