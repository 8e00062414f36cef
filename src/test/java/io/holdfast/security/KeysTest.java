package io.holdfast.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.testing.Eventually;
import io.holdfast.web.Http;
import io.holdfast.web.InMemoryCoordinationGroup;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.web.server.LocalServerPort;

/** The access that API keys grant, and their lifetime. */
@SecuredTest
class KeysTest {

    private static final String KEYS = "/api/v1/keys";
    private static final String CLUSTER = "/api/v1/cluster";

    private final InMemoryCoordinationGroup consensus;
    private final Http http;
    private Tenant admin;

    KeysTest(@Autowired InMemoryCoordinationGroup consensus, @LocalServerPort int port) {
        this.consensus = consensus;
        consensus.lead();
        http = new Http(port);
    }

    @BeforeEach
    void begin() {
        admin = Tenant.admin(http);
    }

    @Test
    void aPrincipalCanHaveTwoKeysForRotation() {
        var first = admin.with("writer");
        var second = admin.like(first.principal(), "writer");

        var third = admin.post(KEYS, "{\"principal\":\"" + first.principal() + "\",\"role\":\"writer\"}");

        assertThat(third.status()).isEqualTo(429);
        assertThat(third.code()).isEqualTo("key-limit");
        assertThat(first.get(CLUSTER).status()).isEqualTo(200);
        assertThat(second.get(CLUSTER).status()).isEqualTo(200);
    }

    @Test
    void aRevokedKeyIsRejectedAboutASecondLater() throws InterruptedException {
        var tenant = admin.with("writer");
        assertThat(tenant.get(CLUSTER).status()).isEqualTo(200);

        var revoked = admin.delete(KEYS + "/" + tenant.key());

        assertThat(revoked.string("state")).isEqualTo("REVOKED");
        // The documented delay.
        Thread.sleep(1_050);
        assertThat(tenant.get(CLUSTER).status()).isEqualTo(401);
    }

    @Test
    void aKeyExpires() {
        var made = admin.post(KEYS, "{\"principal\":\"short\",\"role\":\"reader\",\"ttl\":\"1s\"}");

        assertThat(made.status()).isEqualTo(201);
        assertThat(http.get(CLUSTER, "Authorization", "Bearer " + made.string("token"))
                        .status())
                .isEqualTo(200);
        consensus.pass(1_000);
        Eventually.until(
                () -> http.get(CLUSTER, "X-Api-Key", made.string("token")).status() == 401);
    }

    @Test
    void theSecretIsReturnedOnlyOnce() {
        var body = "{\"principal\":\"once\",\"role\":\"reader\"}";

        var first = admin.post(KEYS, body, "Idempotency-Key", "make-once");
        var again = admin.post(KEYS, body, "Idempotency-Key", "make-once");

        assertThat(first.string("token")).startsWith("hf_" + first.string("key"));
        assertThat(first.header("Cache-Control")).isEqualTo("no-store");
        assertThat(again.string("key")).isEqualTo(first.string("key"));
        assertThat(again.string("token")).isNull();
        assertThat(admin.get(KEYS + "?limit=500").text())
                .doesNotContain(first.string("token").substring(20));
    }

    @Test
    void theLastUnrestrictedAdminKeyCannotBeRevoked() {
        var answer = admin.delete(KEYS + "/" + admin.key());

        assertThat(answer.status()).isEqualTo(409);
        assertThat(answer.code()).isEqualTo("last-admin-key");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"role\":\"reader\"}",
                "{\"principal\":\"x\"}",
                "{\"principal\":\"two words\",\"role\":\"reader\"}",
                "{\"principal\":\"x\",\"role\":\"king\"}",
                "{\"principal\":\"x\",\"role\":\"reader\",\"rules\":[\"everything\"]}",
                "{\"principal\":\"x\",\"role\":\"reader\",\"rules\":[\"king@lock:\"]}",
                "{\"principal\":\"x\",\"role\":\"reader\",\"rules\":[null]}",
                "{\"principal\":\"x\",\"role\":\"reader\",\"ttl\":\"soon\"}"
            })
    void invalidRequestsAreRejectedWithAReason(String body) {
        var answer = admin.post(KEYS, body);

        assertThat(answer.status()).isEqualTo(400);
        assertThat(answer.code()).isEqualTo("bad-request");
    }

    @Test
    void documentationPagesArePublic() {
        assertThat(http.get("/").status()).isEqualTo(200);
        assertThat(http.get("/v3/api-docs").status()).isEqualTo(200);
        assertThat(http.get("/swagger-ui/index.html").status()).isEqualTo(200);
        assertThat(http.get("/swagger-ui/index.html").header("X-Frame-Options")).isEqualTo("DENY");
        assertThat(http.get("/anything-else").status()).isEqualTo(401);
        assertThat(http.get("/anything-else", "Authorization", "Bearer " + admin.token())
                        .status())
                .isEqualTo(404);
    }

    @Test
    void healthIsPublicAndItsDetailsAreForOperators() {
        var reader = admin.with("reader");
        var operator = admin.with("operator");

        assertThat(http.get("/readyz").status()).isEqualTo(200);
        assertThat(http.get("/readyz").text()).doesNotContain("details");
        assertThat(reader.get("/actuator/health").text()).doesNotContain("details");
        assertThat(operator.get("/actuator/health").text()).contains("details");
    }

    @Test
    void metricsAreForReadersAndOtherEndpointsForOperators() {
        var reader = admin.with("reader");
        var operator = admin.with("operator");

        assertThat(http.get("/actuator/prometheus").status()).isEqualTo(401);
        assertThat(reader.get("/actuator/prometheus").status()).isEqualTo(200);
        assertThat(reader.get("/actuator/raft").status()).isEqualTo(200);
        assertThat(reader.get("/actuator/sbom").status()).isEqualTo(403);
        assertThat(reader.get("/actuator/env").status()).isEqualTo(403);
        assertThat(operator.get("/actuator/env").status()).isEqualTo(404);
    }

    @Test
    void apiKeyIsAcceptedBesideThePasswordOfAProxy() {
        var answer = http.get("/api/v1/locks", "Authorization", "Basic YTpi", "X-Api-Key", admin.token());

        assertThat(answer.status()).isEqualTo(200);
    }
}
