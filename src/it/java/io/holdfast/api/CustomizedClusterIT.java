package io.holdfast.api;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import io.holdfast.fixture.CommandLineProgram;
import io.holdfast.fixture.ConsolePage;
import io.holdfast.fixture.InBrowser;
import io.holdfast.fixture.Lane;
import io.holdfast.fixture.Tool;
import io.holdfast.harness.CustomizedCluster;
import io.holdfast.harness.FailureArtifacts;
import io.holdfast.testing.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** Runs the HTTP examples, the command line, the pages and the image's health check against a {@link CustomizedCluster}. */
@DisabledOnOs(OS.WINDOWS)
@Tag(Lane.INTERFACES)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class CustomizedClusterIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @RegisterExtension
    static final FailureArtifacts ARTIFACTS = new FailureArtifacts();

    private static CustomizedCluster cluster;

    @BeforeAll
    static void start() {
        cluster = new CustomizedCluster(ARTIFACTS);
    }

    @TestFactory
    @Order(1)
    Stream<DynamicTest> httpExamplesReturnTheExpectedResponses(@TempDir Path copies) throws IOException {
        // The story repeats requests of the other files, and restarts a node.
        return ReleasedVersion.list(HttpFileTests.FOLDER, "*.http").stream()
                .filter(file -> !file.endsWith(HttpFileTests.STORY))
                .map(file -> DynamicTest.dynamicTest(file.toString(), () -> run(file, copies)));
    }

    private static void run(Path original, Path copies) throws Exception {
        var text = Files.readString(original)
                .replace("Location == /api", "Location == /hf/api")
                // A request with a key is forwarded instead of redirected.
                .replace("Holdfast-Node == {{cluster.leader}}", "Holdfast-Node == n1");
        var variables = new HashMap<>(Map.of("run", HttpFileTests.nameSuffix(original)));
        for (var node : cluster.nodes().names()) {
            variables.put(node, cluster.url(node));
            text = text.replace("{{" + node + "}}/actuator", cluster.actuatorUrl(node));
        }
        var file = HttpFile.read(Files.writeString(copies.resolve(original.getFileName()), text));
        try (var client = new ExampleClient(file, variables).with(CustomizedCluster.ADMIN_KEY)) {
            for (var example : file.examples()) {
                switch (example.after()) {
                    case "./holdfast stop n1" -> cluster.nodes().stop("n1");
                    case "./holdfast start n1" -> {
                        cluster.nodes().start("n1");
                        cluster.awaitStable();
                    }
                    default -> assertThat(example.after()).isEmpty();
                }
                assertThat(HttpFileTests.answered(client, example))
                        .as(example.title())
                        .isEmpty();
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"n1, '', /hf", "n1, /proxy, /proxy", "n2, /proxy, /proxy", "n3, '', /hf"})
    void forwardedWaitsAndLinksHaveThePrefix(String node, String header, String prefix) {
        var proxy = header.isEmpty() ? new String[0] : new String[] {"X-Forwarded-Prefix", header};
        var acquire = "/api/v1/locks/" + UUID.randomUUID() + "/acquire";
        cluster.send(node, "POST", acquire, "{\"owner\":\"first\",\"lease\":\"1s\"}", proxy);

        assertThat(cluster.send(node, "POST", acquire, "{\"owner\":\"next\",\"wait\":\"40s\"}", proxy)
                        .string("state"))
                .isEqualTo("HELD");
        assertThat(cluster.send(node, "POST", "/api/v1/sessions", "{\"ttl\":\"10s\"}", proxy)
                        .header("Location"))
                .startsWith(prefix + "/api/v1/sessions/");
        assertThat(cluster.send(node, "GET", "/help/ui", "", proxy).header("Location"))
                .isEqualTo(prefix + "/help/swagger-ui/index.html");
        assertThat(cluster.send(node, "GET", "/", "", proxy)
                        .json()
                        .at("/links/openapi")
                        .asString())
                .isEqualTo(prefix + "/spec");
    }

    @ParameterizedTest
    @CsvSource({"n1, 127.0.0.1", "n3, 192.0.2.7"})
    void forwardedAddressCountsOnlyIfConfigured(String node, String address) {
        var queue = "/api/v1/queues/address-" + node;
        cluster.send(node, "PUT", queue, "{}");
        cluster.send(node, "POST", queue + "/messages", "{}");
        cluster.send(node, "POST", queue + "/receive", "{\"wait\":\"20s\"}", "X-Forwarded-For", "192.0.2.7");

        var consumers = Eventually.until(
                TIMEOUT,
                "the consumers of all nodes",
                () -> cluster.send("n2", "GET", queue + "/consumers", "").json(),
                list -> list.required("missingNodes").isEmpty());

        assertThat(consumers.findPath("addresses")).map(JsonNode::asString).containsExactly(address);
    }

    @Test
    void indentationAppliesToRepliesButNotToLines() {
        var queue = "/api/v1/queues/lines";
        assertThat(cluster.send("n1", "PUT", queue, "{}").text()).contains("\n");
        cluster.send("n1", "POST", queue + "/messages", "{}");

        assertThat(cluster.send(
                                "n1",
                                "POST",
                                queue + "/receive",
                                "{\"wait\":\"20s\"}",
                                "Accept",
                                "application/x-ndjson")
                        .text())
                .hasLineCount(1);
    }

    @Test
    void commandLineAndHealthCheckFollowTheContextPath() {
        assertThat(commandLine("lock", "command", "--", "echo", "held")).contains("held");
        assertThat(commandLine("status")).contains(cluster.url("n3"));
        assertThat(commandLine("doctor")).doesNotContain("setting-invalid", "errors-logged");
        new Tool("env")
                .run(
                        "SERVER_PORT=" + cluster.nodes().url("n1").getPort(),
                        "SERVER_SERVLET_CONTEXT_PATH=/hf",
                        "docker/healthy");
    }

    private static String commandLine(String... arguments) {
        var command = Stream.of(
                "HOLDFAST_URL=" + cluster.url(cluster.follower()),
                "HOLDFAST_KEY=" + CustomizedCluster.ADMIN_KEY,
                CommandLineProgram.path().toString());
        return new Tool("env").run(Stream.concat(command, Stream.of(arguments)).toArray(String[]::new));
    }

    @Test
    @InBrowser
    void consoleLinksToSwaggerUiWhichSendsAMessage(Page page) {
        var url = cluster.url(cluster.follower());
        cluster.send("n1", "PUT", "/api/v1/queues/jobs", "{}");
        assertThat(cluster.send(cluster.follower(), "GET", "/spec", "")
                        .json()
                        .at("/servers/0/url")
                        .asString())
                .isEqualTo("/hf");
        var console = new ConsolePage(page, url);
        console.open("queues/jobs", "This cluster requires an API key");
        console.signIn(CustomizedCluster.ADMIN_KEY);
        console.await("Acknowledged");
        console.open("help");

        page.navigate(console.control("Swagger UI").evaluate("link => link.href") + "#/Queues/sendMessage");
        console.await("Try it out", "Holdfast-Priority");
        page.evaluate("""
                key => Object.keys(ui.specSelectors.securityDefinitions().toJS())
                  .forEach(scheme => ui.preauthorizeApiKey(scheme, key))""", CustomizedCluster.ADMIN_KEY);
        console.click("Try it out");
        assertThat(page.locator(".body-param__text")).not().isEmpty();
        page.locator(".try-out__btn").first().evaluate("button => button.scrollIntoView()");
        assertThat(console.control("Execute")).isInViewport();
        console.awaitAbsent("Alternative to Holdfast-Group");
        console.click("Execute");
        console.await("location: /hf/api/v1/queues/jobs/messages/");
    }
}
