package io.holdfast.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.testing.Slow;
import io.holdfast.web.EdgeApplication;
import io.holdfast.web.Http;
import java.net.InetAddress;
import java.net.http.HttpRequest.BodyPublishers;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.tomcat.TomcatWebServer;
import org.springframework.boot.web.server.context.WebServerInitializedEvent;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.GenericApplicationListener;
import org.springframework.web.servlet.HandlerMapping;
import org.springframework.web.servlet.handler.AbstractUrlHandlerMapping;
import org.springframework.web.servlet.mvc.method.RequestMappingInfoHandlerMapping;

/** Checks each role's access to every mapped path, with all of Actuator's endpoints. {@link EveryOperationTest} has the roles of the API. */
@Slow
class EveryPathTest {

    private static final String PUBLIC = "/|/(ping|error|livez|readyz)|/(console|docs/ui|docs/swagger-ui|spec).*";
    private static final List<String> EVERYONE = List.of(
            "anonymous",
            "metrics",
            "reader queue:t.",
            "reader",
            "writer",
            "operator queue:t.",
            "operator cluster:",
            "operator *:t.",
            "operator *:",
            "operator",
            "admin");

    private final List<WebServerInitializedEvent> servers = new CopyOnWriteArrayList<>();
    private final Map<String, String[]> credentials = new HashMap<>();

    @ParameterizedTest
    @CsvSource({"/manage, ''", "'', 0"})
    void eachPathAdmitsOnlyItsRoles(String base, String managementPort) {
        try (var context = start(base, managementPort)) {
            var admin = Tenant.admin(
                    new Http(context.getEnvironment().getRequiredProperty("local.server.port", Integer.class)));
            credentials.put("anonymous", new String[0]);
            for (var caller : EVERYONE.subList(1, EVERYONE.size())) {
                var words = caller.split(" ");
                var tenant = admin.with(words[0], Arrays.copyOfRange(words, 1, words.length));
                credentials.put(caller, new String[] {"X-Api-Key", tenant.token()});
            }
            var paths = mappedPaths();
            assertThat(paths).contains(base + "/heapdump", base + "/loggers/x", base + "/up/scrape", "/spec", "/livez");
            assertThat(servers)
                    .hasSize(managementPort.isEmpty() ? 1 : 2)
                    .allSatisfy(server -> check(server, base, paths));
        }
    }

    private ConfigurableApplicationContext start(String base, String managementPort) {
        var application = new SpringApplication(EdgeApplication.class);
        application.addListeners(
                GenericApplicationListener.forEventType(WebServerInitializedEvent.class, servers::add));
        return application.run(
                "--server.port=0",
                "--management.server.port=" + managementPort,
                managementPort.isEmpty() ? "--server.address=127.0.0.1" : "--management.server.address=127.0.0.1",
                "--management.endpoints.web.base-path=" + base,
                "--management.endpoints.web.path-mapping.health=up",
                "--management.endpoints.web.path-mapping.prometheus=up/scrape",
                "--management.endpoints.web.exposure.include=*",
                "--management.endpoints.access.default=unrestricted",
                "--springdoc.api-docs.path=/spec",
                "--springdoc.swagger-ui.path=/docs/ui",
                "--holdfast.audit.enabled=false",
                "--holdfast.security.authentication=required",
                "--holdfast.security.admin-key=" + Tenant.ADMIN_KEY);
    }

    private List<String> mappedPaths() {
        return servers.stream()
                .flatMap(
                        server -> server.getApplicationContext().getBeansOfType(HandlerMapping.class).values().stream())
                .flatMap(mapping -> switch (mapping) {
                    case RequestMappingInfoHandlerMapping methods ->
                        methods.getHandlerMethods().keySet().stream()
                                .flatMap(method -> method.getPatternValues().stream());
                    case AbstractUrlHandlerMapping files -> files.getHandlerMap().keySet().stream();
                    default -> Stream.empty();
                })
                .map(pattern -> pattern.replaceAll("[{].*?}|[*]{2}", "x").replace("*", ""))
                .filter(path -> !path.isEmpty())
                .distinct()
                .toList();
    }

    private void check(WebServerInitializedEvent server, String base, List<String> paths) {
        var connector = ((TomcatWebServer) server.getWebServer()).getTomcat().getConnector();
        assertThat(connector.getProperty("address")).isEqualTo(InetAddress.ofLiteral("127.0.0.1"));
        var http = new Http(connector.getLocalPort());
        boolean servesApi = server.getApplicationContext().getServerNamespace() == null;
        boolean servesActuator = !servesApi || servers.size() == 1;
        for (var path : paths) {
            if (path.startsWith("/api/v1/")) {
                assertThat(isAdmitted(http, path, "anonymous")).as(path).isFalse();
                if (!servesApi) {
                    assertThat(http.get(path, credentials.get("admin")).status())
                            .as(path)
                            .isEqualTo(404);
                }
            } else {
                var endpoint = servesActuator && path.startsWith(base) ? path.substring(base.length()) : "none";
                assertThat(EVERYONE.stream().filter(caller -> isAdmitted(http, path, caller)))
                        .as(path)
                        .isEqualTo(servesApi && path.matches(PUBLIC) ? EVERYONE : callersOf(endpoint));
            }
        }
    }

    private static List<String> callersOf(String endpoint) {
        return switch (endpoint) {
            case "/up", "/up/x" -> EVERYONE;
            case "/up/scrape", "/metrics", "/metrics/x" ->
                List.of("metrics", "reader", "writer", "operator *:", "operator", "admin");
            case "", "/", "/info", "/raft" -> EVERYONE.subList(2, EVERYONE.size());
            case "/sbom",
                    "/sbom/x",
                    "/loggers",
                    "/loggers/x",
                    "/beans",
                    "/conditions",
                    "/mappings",
                    "/scheduledtasks",
                    "/threaddump",
                    "/circuitbreakers",
                    "/circuitbreakers/x",
                    "/bulkheads",
                    "/ratelimiters",
                    "/retries",
                    "/timelimiters" -> EVERYONE.subList(EVERYONE.indexOf("operator queue:t."), EVERYONE.size());
            case "/shutdown" -> List.of("operator cluster:", "operator *:", "operator", "admin");
            default -> List.of("operator *:", "operator", "admin");
        };
    }

    /** OPTIONS is authorized like any method, but neither dumps the heap nor stops the node. */
    private boolean isAdmitted(Http http, String path, String caller) {
        var answer = http.send(http.request(path, credentials.get(caller)).method("OPTIONS", BodyPublishers.noBody()));
        assertThat(answer.status()).as("%s for %s", path, caller).isLessThan(500);
        return answer.status() != (caller.equals("anonymous") ? 401 : 403);
    }
}
