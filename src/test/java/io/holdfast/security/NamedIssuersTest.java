package io.holdfast.security;

import static io.holdfast.security.FakeKubernetesIssuer.claims;
import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.PlainJWT;
import io.holdfast.testing.Authority;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.Slow;
import io.holdfast.web.EdgeApplication;
import io.holdfast.web.Http;
import io.holdfast.web.InMemoryCoordinationGroup;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.config.YamlPropertiesFactoryBean;
import org.springframework.boot.micrometer.metrics.test.autoconfigure.AutoConfigureMetrics;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.core.io.ByteArrayResource;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

/** Runs the examples of docs/operate/login.md against key servers on loopback. */
@SpringBootTest(
        classes = EdgeApplication.class,
        webEnvironment = WebEnvironment.RANDOM_PORT,
        properties = {
            "holdfast.security.authentication=required",
            "holdfast.security.admin-key=" + Tenant.ADMIN_KEY,
            "holdfast.audit.enabled=false"
        })
@AutoConfigureMetrics
@DirtiesContext
@Slow
class NamedIssuersTest {

    private static final FakeIssuer KEYCLOAK = new FakeIssuer();
    private static final RSAKey KEY = KEYCLOAK.newKey("realm");
    private static final String ME = "/api/v1/me";

    @TempDir
    static Path directory;

    private static FakeKubernetesIssuer kubernetes;

    private final Http http;

    NamedIssuersTest(@Autowired InMemoryCoordinationGroup consensus, @LocalServerPort int port) {
        consensus.lead();
        http = new Http(port);
    }

    @DynamicPropertySource
    static void issuers(DynamicPropertyRegistry properties) throws Exception {
        var authority = Authority.of(directory, "api,127.0.0.1");
        Files.copy(authority.root(), directory.resolve("ca.crt"));
        kubernetes = new FakeKubernetesIssuer(authority.bundle("api").createSslContext(), directory.resolve("token"));
        KEYCLOAK.start();

        var page = Files.readString(Path.of("docs/operate/login.md"))
                .replace("/var/run/secrets/kubernetes.io/serviceaccount", directory.toString());
        var examples = Pattern.compile("(?s)```yaml\n(holdfast.*?)```").matcher(page);
        while (examples.find()) {
            var yaml = new YamlPropertiesFactoryBean();
            yaml.setResources(new ByteArrayResource(examples.group(1).getBytes(StandardCharsets.UTF_8)));
            yaml.getObject().forEach((name, value) -> properties.add(name.toString(), () -> value));
        }
        properties.add("holdfast.security.issuers.keycloak.uri", KEYCLOAK::uri);
        properties.add("holdfast.security.issuers.kubernetes.uri", () -> FakeKubernetesIssuer.ISSUER);
        properties.add("holdfast.security.issuers.kubernetes.jwk-set-uri", kubernetes::keysUri);
    }

    @AfterAll
    static void stop() {
        KEYCLOAK.stop();
        kubernetes.close();
    }

    /** The first fetch of the keys may exceed its short timeout. */
    private Http.Answer get(String path, String token) {
        Eventually.until(() -> http.get(ME, "Authorization", "Bearer " + token).status() != 503);
        return http.get(path, "Authorization", "Bearer " + token);
    }

    /** The claim {@code roles} is admin, which must have no effect. */
    private static JWTClaimsSet.Builder user(String realmRole) {
        return KEYCLOAK.claims("admin")
                .subject("5f0c1d2e")
                .audience(List.of("account", "holdfast"))
                .claim("preferred_username", "carol")
                .claim("realm_access", Map.of("roles", List.of("offline_access", realmRole)));
    }

    private static String signed(JWTClaimsSet.Builder claims) {
        return FakeIssuer.token(KEY, "JWT", claims.build());
    }

    private void assertRejected(String token, String reason) {
        var answer = get(ME, token);
        assertThat(answer.status()).as(answer.text()).isEqualTo(401);
        assertThat(answer.detail()).contains(reason);
    }

    @Test
    void aServiceAccountGetsTheRulesOfItsNamespace() throws Exception {
        var token = kubernetes.token(claims("billing", "worker"));

        assertThat(get(ME, token).string("principal")).isEqualTo("jwt.kubernetes:system:serviceaccount:billing:worker");
        assertThat(http.post(
                                "/api/v1/locks/billing.close/acquire",
                                "{\"owner\":\"a\"}",
                                "Authorization",
                                "Bearer " + token)
                        .status())
                .isEqualTo(200);
        assertThat(get("/api/v1/locks/shop.close", token).status()).isEqualTo(403);
        assertRejected(kubernetes.token(claims("billing-test", "worker")), "none of the issuer's mappings");
    }

    @Test
    void rotatedKeysAreFetchedWithTheRotatedToken() throws Exception {
        var old = kubernetes.token(claims("billing", "worker"));
        assertThat(get(ME, old).status()).isEqualTo(200);

        kubernetes.rotate();

        assertThat(get(ME, kubernetes.token(claims("billing", "worker"))).status())
                .isEqualTo(200);
        assertRejected(old, "not signed by");
    }

    @Test
    void realmAndClientRolesAreMapped() {
        var operator = get(ME, signed(user("on-call")));
        var writer = get(
                ME,
                signed(user("staff")
                        .claim("resource_access", Map.of("holdfast", Map.of("roles", List.of("billing"))))));

        assertThat(operator.string("principal")).isEqualTo("jwt.keycloak:carol");
        assertThat(operator.string("role")).isEqualTo("operator");
        assertThat(writer.json().path("rules")).hasToString("[\"writer@queue:billing.\"]");
        assertRejected(signed(user("admin")), "none of the issuer's mappings");
    }

    @Test
    void aRejectionNamesItsReason() {
        assertRejected(signed(user("on-call").audience("account")), "aud");
        assertRejected(signed(user("on-call").audience(List.of())), "aud");
        assertRejected(signed(user("on-call").expirationTime(new Date(1_000))), "expired");
        assertRejected(signed(user("on-call").expirationTime(null)), "exp");
        assertRejected(signed(user("on-call").claim("preferred_username", null)), "preferred_username");
        assertRejected(signed(user("on-call").issuer(null)), "configured issuer");
        assertRejected(signed(user("on-call").issuer("https://alias.invalid")), "iss \"https://alias.invalid\"");
        assertRejected(new PlainJWT(user("on-call").build()).serialize(), "malformed");
        assertRejected("a.b.c", "malformed");
    }

    @Test
    void anOversizedTokenIsRejectedWithTheSettingThatAdmitsIt() {
        var answer = get(ME, signed(user("role".repeat(2_000))));

        assertThat(answer.status()).isEqualTo(431);
        assertThat(answer.detail()).contains("cookies", "server.max-http-request-header-size");
    }

    @Test
    void aRenewedTokenKeepsItsCacheLeaseUnlessItsPermissionsChange() {
        var first = signed(user("on-call").jwtID("1"));
        var renewed = signed(user("on-call").jwtID("2"));
        var demoted = signed(user("staff")
                .jwtID("3")
                .claim("resource_access", Map.of("holdfast", Map.of("roles", List.of("billing")))));
        assertThat(get(ME, first).status()).isEqualTo(200);
        var leases = "/api/v1/cache-clients/app/leases";
        var lease = leases
                + '/'
                + http.post(leases, "", "Authorization", "Bearer " + first).string("lease");

        assertThat(poll(lease, renewed)).isEqualTo(200);
        assertThat(poll(lease, demoted)).isEqualTo(410);
        assertThat(http.delete(lease, "Authorization", "Bearer " + demoted).status())
                .isEqualTo(204);
        assertThat(poll(lease, first)).isEqualTo(410);
    }

    private int poll(String lease, String token) {
        return http.post(lease + "/poll", "{\"confirmed\":0}", "Authorization", "Bearer " + token)
                .status();
    }

    @Test
    void anIssuerCannotSignForAnother() {
        assertRejected(signed(claims("billing", "worker")), "not signed by");
    }

    @Test
    void theMetricsRoleReadsOnlyMetrics() throws Exception {
        var key = Tenant.admin(http).with("metrics").token();

        for (var token : List.of(key, kubernetes.token(claims("monitoring", "prometheus")))) {
            assertThat(get(ME, token).string("role")).isEqualTo("metrics");
            assertThat(get("/actuator/prometheus", token).status()).isEqualTo(200);
            for (var path :
                    List.of("/actuator/raft", "/api/v1/cluster", "/api/v1/sessions", "/api/v1/caches/a/entries/b")) {
                assertThat(get(path, token).status()).as(path).isEqualTo(403);
            }
        }
    }
}
