package io.holdfast.security;

import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.jose.jwk.RSAKey;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.Slow;
import io.holdfast.web.EdgeApplication;
import io.holdfast.web.Http;
import io.holdfast.web.InMemoryCoordinationGroup;
import java.time.Instant;
import java.util.Date;
import java.util.HashSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

/** Tests a node whose token issuer is intermittently unavailable. The tests run in order and depend on each other. */
@SpringBootTest(
        classes = EdgeApplication.class,
        webEnvironment = WebEnvironment.RANDOM_PORT,
        properties = {
            "holdfast.security.authentication=required",
            "holdfast.security.admin-key=" + Tenant.ADMIN_KEY,
            "holdfast.security.cluster-secret=" + Tenant.SECRET,
            "holdfast.audit.enabled=false",
            "spring.security.oauth2.resourceserver.jwt.audiences=holdfast"
        })
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Slow
class IssuerTest {

    private static final FakeIssuer ISSUER = new FakeIssuer();
    private static final RSAKey FIRST = ISSUER.newKey("first");
    private static final String LOCK = "/api/v1/locks/carol.lock";

    private final Http http;

    IssuerTest(@Autowired InMemoryCoordinationGroup consensus, @LocalServerPort int port) {
        consensus.lead();
        http = new Http(port);
    }

    @DynamicPropertySource
    static void issuer(DynamicPropertyRegistry properties) {
        properties.add("spring.security.oauth2.resourceserver.jwt.issuer-uri", ISSUER::uri);
    }

    @AfterAll
    static void stop() {
        ISSUER.stop();
    }

    private Http.Answer see(String token) {
        return http.get(LOCK, "Authorization", "Bearer " + token);
    }

    @Test
    @Order(1)
    void withoutTheIssuerApiKeysWorkAndTokensAreNotVerified() {
        assertThat(Tenant.admin(http).get(LOCK).status()).isEqualTo(200);

        var answer = see(ISSUER.token(FIRST, "reader"));

        assertThat(answer.status()).as(answer.text()).isEqualTo(503);
        assertThat(answer.code()).isEqualTo("issuer-unreachable");
        assertThat(answer.header("Retry-After")).isEqualTo("1");
        assertThat(answer.header("Content-Type")).isEqualTo("application/problem+json");
    }

    @Test
    @Order(2)
    void withTheIssuerTokensGrantTheirRoles() {
        ISSUER.start();

        // The first fetch from a cold issuer may exceed the node's short timeout; the response then asks for a retry.
        Eventually.until(() -> see(ISSUER.token(FIRST, "reader")).status() != 503);
        assertThat(see(ISSUER.token(FIRST, "reader")).status()).isEqualTo(200);
        var taken = http.post(
                LOCK + "/acquire", "{\"owner\":\"c\"}", "Authorization", "Bearer " + ISSUER.token(FIRST, "reader"));
        assertThat(taken.status()).isEqualTo(403);
        assertThat(taken.detail()).contains("jwt:carol");
    }

    /** RFC 9068 requires the type {@code at+jwt} for access tokens; older issuers use {@code JWT} or no type. */
    @Test
    @Order(3)
    void onlyAccessTokensAreAccepted() {
        var claims = ISSUER.claims("reader").build();

        for (var type : new String[] {null, "JWT", "at+jwt", "AT+JWT", "application/at+jwt"}) {
            assertThat(see(FakeIssuer.token(FIRST, type, claims)).status())
                    .as(type)
                    .isEqualTo(200);
        }
        assertThat(see(FakeIssuer.token(FIRST, "logout+jwt", claims)).status()).isEqualTo(401);
    }

    /** See RFC 6750, section 3. */
    @Test
    @Order(3)
    void theChallengeExplainsWhyTheTokenWasRejected() {
        var ended = ISSUER.claims("reader")
                .expirationTime(Date.from(Instant.now().minusSeconds(600)))
                .build();
        var reader = ISSUER.token(FIRST, "reader");

        assertThat(http.get(LOCK).header("WWW-Authenticate")).isEqualTo("Bearer realm=\"holdfast\"");
        assertThat(see(FakeIssuer.token(FIRST, ended)).header("WWW-Authenticate"))
                .startsWith("Bearer realm=\"holdfast\", error=\"invalid_token\", error_description=\"the token");
        assertThat(http.post(LOCK + "/acquire", "{\"owner\":\"c\"}", "Authorization", "Bearer " + reader)
                        .header("WWW-Authenticate"))
                .startsWith(
                        "Bearer realm=\"holdfast\", error=\"insufficient_scope\", error_description=\"jwt:carol may")
                .endsWith(", scope=\"writer\"");
    }

    @Test
    @Order(3)
    void tokensOfOtherIssuersOrAudiencesAreRejected() {
        var forOthers = ISSUER.claims("admin").audience("another-service").build();
        var ofOthers = ISSUER.claims("admin").issuer("http://127.0.0.1:1").build();

        assertThat(see(FakeIssuer.token(FIRST, forOthers)).status()).isEqualTo(401);
        assertThat(see(FakeIssuer.token(FIRST, ofOthers)).status()).isEqualTo(401);
        assertThat(see(FakeIssuer.token(FIRST, ofOthers)).detail()).contains("iss \"http://127.0.0.1:1\"");
        assertThat(see(ISSUER.token(FakeIssuer.key("first"), "admin")).status()).isEqualTo(401);
    }

    @Test
    @Order(4)
    void afterAKeyRotationOnlyTheNewKeyIsAccepted() {
        var second = ISSUER.newKey("second");
        ISSUER.forget(FIRST);

        assertThat(see(ISSUER.token(second, "reader")).status()).isEqualTo(200);
        assertThat(see(ISSUER.token(FIRST, "reader")).status()).isEqualTo(401);
    }

    @Test
    @Order(5)
    void knownKeysStayValidForAWhileWithoutTheIssuer() {
        var third = ISSUER.newKey("third");
        assertThat(see(ISSUER.token(third, "reader")).status()).isEqualTo(200);
        ISSUER.stop();

        assertThat(see(ISSUER.token(third, "reader")).status()).isEqualTo(200);
        assertThat(see(ISSUER.token(FakeIssuer.key("fourth"), "reader")).code()).isEqualTo("issuer-unreachable");
    }

    @Test
    @Order(6)
    void jwksRequestsForUnknownKeyIdsAreRateLimited() {
        ISSUER.start();
        var madeUp = ISSUER.token(FakeIssuer.key("made-up"), "admin");
        int before = ISSUER.requests();

        var statuses = new HashSet<Integer>();
        for (int i = 0; i < 200; i++) {
            statuses.add(see(madeUp).status());
        }

        assertThat(statuses).isSubsetOf(401, 503);
        assertThat(ISSUER.requests() - before).isLessThan(100);
        assertThat(Tenant.admin(http).get(LOCK).status()).isEqualTo(200);
    }
}
