package io.holdfast.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.web.Http;
import io.holdfast.web.InMemoryCoordinationGroup;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.web.server.LocalServerPort;

/** {@code GET /me} returns the principal and the permissions of a key. */
@SecuredTest
class CallerTest {

    private static final String ME = "/api/v1/me";

    private final Http http;
    private final int port;

    CallerTest(@Autowired InMemoryCoordinationGroup consensus, @LocalServerPort int port) {
        consensus.lead();
        http = new Http(port);
        this.port = port;
    }

    @Test
    void callerEndpointReturnsTheRoleAndRulesOfTheKey() {
        var tenant = Tenant.admin(http).with("writer", "lock:a.", "reader@*:shared.");

        var me = tenant.get(ME);

        assertThat(me.status()).as(me.text()).isEqualTo(200);
        assertThat(me.string("principal")).isEqualTo(tenant.principal());
        assertThat(me.string("role")).isEqualTo("writer");
        assertThat(me.json().path("rules").valueStream().map(rule -> rule.asString()))
                .containsExactly("writer@lock:a.", "reader@*:shared.");
        assertThat(me.json().path("authenticationRequired").asBoolean()).isTrue();
    }

    /** A proxy may add a key to the requests of a browser. */
    @Test
    void keyAdmitsAnyHostButNoOtherOrigin() throws IOException {
        assertThat(CrossSiteTest.get(port, ME, "other.example", "X-Api-Key: " + Tenant.ADMIN_KEY))
                .startsWith("HTTP/1.1 200");
        assertThat(Tenant.admin(http).get(ME, "Origin", "https://other.example").status())
                .isEqualTo(403);
    }

    @Test
    void callerEndpointIsAvailableToReaders() {
        var me = Tenant.admin(http).with("reader").get(ME);

        assertThat(me.string("role")).isEqualTo("reader");
        assertThat(me.json().path("rules").size()).isZero();
    }

    @Test
    void callerEndpointRequiresAKey() {
        var refused = http.get(ME);

        assertThat(refused.status()).isEqualTo(401);
        assertThat(refused.code()).isEqualTo("unauthenticated");
        assertThat(refused.detail()).contains("Authorization");
    }

    @Test
    void callerEndpointReturnsTheRemainingLifetimeOfTheKey() {
        var admin = Tenant.admin(http);
        var made = admin.post("/api/v1/keys", "{\"principal\":\"hourly\",\"role\":\"reader\",\"ttl\":\"1h\"}");

        var me = http.get(ME, "X-Api-Key", made.string("token"));

        assertThat(me.json().path("remainingMillis").asLong()).isBetween(3_000_000L, 3_600_000L);
        assertThat(admin.get(ME).json().has("remainingMillis")).isFalse();
        assertThat(admin.get("/actuator/prometheus").text()).containsPattern("\nholdfast_keys_expiring\\S* \\d");
    }
}
