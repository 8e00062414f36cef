package io.holdfast.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.holdfast.cluster.RequestOutcomes;
import io.holdfast.core.Access;
import io.holdfast.core.AccessRole;
import io.holdfast.core.AccessRule;
import io.holdfast.testing.Concurrent;
import io.holdfast.web.Caller;
import io.holdfast.web.ProblemException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.NoSuchAlgorithmException;
import java.security.interfaces.RSAPublicKey;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.springframework.security.authentication.BadCredentialsException;
import org.springframework.security.oauth2.jwt.JwtDecoder;
import org.springframework.security.oauth2.jwt.JwtException;
import org.springframework.security.oauth2.jwt.NimbusJwtDecoder;

/** Authentication by JWT, with real signatures. */
@Concurrent
class JwtAuthenticatorTest {

    private static final KeyPair ISSUER = keys();
    private static final KeyPair STRANGER = keys();

    private final RequestOutcomes outcomes = new RequestOutcomes();
    private final JwtAuthenticator callers = trusting(
            NimbusJwtDecoder.withPublicKey((RSAPublicKey) ISSUER.getPublic()).build());

    @Test
    void aTokenHasThePrincipalAndItsAccess() {
        var caller = of(token(
                ISSUER,
                claims().claim("roles", List.of("reader", "operator", "of-another-system"))
                        .claim("holdfast_rules", List.of("lock:a.", "reader@*:"))));

        assertThat(caller).isNotNull();
        assertThat(caller.principal()).isEqualTo("jwt:alice");
        assertThat(caller.keyId()).isEqualTo("jwt:token-1");
        assertThat(caller.access().role()).isEqualTo(AccessRole.OPERATOR);
        assertThat(caller.access().rules())
                .containsExactly(
                        new AccessRule("lock", "a.", AccessRole.OPERATOR), new AccessRule("*", "", AccessRole.READER));
    }

    @Test
    void aTokenWithoutAKnownRoleIsRejected() {
        assertRejected(claims(), "roles has none of");
        assertRejected(claims().claim("roles", List.of("king")), "roles has none of");
    }

    @Test
    void aTokenOfAnotherIssuerIsRejected() {
        assertThat(of(token(STRANGER, claims().claim("roles", "admin")))).isNull();
    }

    @Test
    void anExpiredTokenIsRejected() {
        var ended = claims().claim("roles", "admin")
                .expirationTime(Date.from(Instant.now().minusSeconds(600)));

        assertRejected(ended, "expired");
    }

    @Test
    void aTokenWithInvalidRulesIsRejected() {
        assertRejected(claims().claim("roles", "admin").claim("holdfast_rules", "everything"), "KIND:PREFIX");
    }

    @Test
    void aTokenThatIsNotAJwtIsIgnored() {
        assertThat(of("hf_0123456789abcdef_x")).isNull();
        assertThat(of("a.b.c")).isNull();
    }

    @Test
    void withoutTheIssuersKeysATokenIsNeitherAcceptedNorRejected() {
        var lost = trusting(_ -> {
            throw new JwtException("cannot fetch the signing keys");
        });

        assertThatThrownBy(() -> lost.of("a.b.c", "127.0.0.1")).isInstanceOf(ProblemException.class);
    }

    @Test
    void failureIsComparedOnlyWithValidTokensOfTheSameKey() {
        assertThat(of(token(STRANGER, claims()))).isNull();
        assertThat(outcomes.take()).isEqualTo(new RequestOutcomes.Round(List.of(), Map.of()));

        var valid = token(ISSUER, claims().claim("roles", "admin"));
        of(valid);
        var lost = trusting(_ -> {
            throw new JwtException("cannot fetch the signing keys");
        });
        for (var token : List.of(valid, "another-header.b.c")) {
            assertThatThrownBy(() -> lost.of(token, "127.0.0.1")).isInstanceOf(ProblemException.class);
        }

        var round = outcomes.take();
        assertThat(round.failed()).hasSize(2).containsKey(round.served().getFirst());
    }

    @Test
    void theMetricsRoleAppliesOnlyWithoutAnotherRole() {
        assertThat(of(token(ISSUER, claims().claim("roles", "metrics"))).access())
                .isEqualTo(Access.METRICS);
        assertThat(of(token(ISSUER, claims().claim("roles", "metrics admin"))).access())
                .isEqualTo(Access.ALL);
    }

    private JwtAuthenticator trusting(JwtDecoder decoder) {
        return new JwtAuthenticator(Map.of(), TrustedIssuer.unnamed(decoder), outcomes);
    }

    private void assertRejected(JWTClaimsSet.Builder claims, String reason) {
        assertThatThrownBy(() -> of(token(ISSUER, claims)))
                .isInstanceOf(BadCredentialsException.class)
                .hasMessageContaining(reason);
    }

    private Caller of(String token) {
        return callers.of(token, "127.0.0.1");
    }

    private static JWTClaimsSet.Builder claims() {
        return new JWTClaimsSet.Builder()
                .subject("alice")
                .jwtID("token-1")
                .expirationTime(Date.from(Instant.now().plusSeconds(600)));
    }

    private static String token(KeyPair by, JWTClaimsSet.Builder claims) {
        try {
            var token = new SignedJWT(new JWSHeader(JWSAlgorithm.RS256), claims.build());
            token.sign(new RSASSASigner(by.getPrivate()));
            return token.serialize();
        } catch (JOSEException e) {
            throw new IllegalStateException(e);
        }
    }

    private static KeyPair keys() {
        try {
            var generator = KeyPairGenerator.getInstance("RSA");
            generator.initialize(2_048);
            return generator.generateKeyPair();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }
}
