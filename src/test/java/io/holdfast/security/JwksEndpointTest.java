package io.holdfast.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.http.client.SimpleClientHttpRequestFactory;

class JwksEndpointTest {

    private final FakeIssuer issuer = new FakeIssuer();
    private final String realm = issuer.uri() + "/realm/";
    private final JwksEndpoint endpoint = new JwksEndpoint(realm, null, new SimpleClientHttpRequestFactory() {
        @Override
        public void setReadTimeout(Duration timeout) {
            // The first response of a cold server may exceed the node's short timeout.
        }
    });

    @BeforeEach
    void start() {
        issuer.start();
    }

    @AfterEach
    void stop() {
        issuer.stop();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/realm/.well-known/openid-configuration",
                "/.well-known/openid-configuration/realm",
                "/.well-known/oauth-authorization-server/realm"
            })
    void metadataIsFoundAtEachStandardLocation(String path) {
        issuer.moveMetadata(path, realm);

        assertThat(endpoint.fetch().getKeys()).isEmpty();
        assertThat(issuer.requests()).isOne();
    }

    @Test
    void movedKeysAreDiscoveredAfterAFailure() {
        issuer.moveMetadata("/realm/.well-known/openid-configuration", realm);
        endpoint.fetch();
        issuer.moveKeys("/certificates");

        assertThatThrownBy(endpoint::fetch).hasMessageContaining("404");
        assertThat(endpoint.fetch().getKeys()).isEmpty();
        assertThat(issuer.requests()).isEqualTo(2);
    }

    @Test
    void innermostFailureNamesTheUrlWithoutItsSecrets() {
        var url = issuer.uri() + "/keys";
        var configured = new JwksEndpoint(
                realm, url.replace("//", "//user:secret@") + "?key=secret", new SimpleClientHttpRequestFactory());
        issuer.stop();

        assertThatThrownBy(configured::fetch)
                .hasNoCause()
                .hasMessageStartingWith(url + ": java.net.ConnectException")
                .hasMessageNotContaining("secret");
        assertThatThrownBy(endpoint::fetch)
                .hasNoCause()
                .hasMessageStartingWith(realm + ".well-known/openid-configuration: ");
    }

    @Test
    void metadataOfAnotherIssuerIsRejected() {
        issuer.moveMetadata("/realm/.well-known/openid-configuration", "https://alias.invalid");

        assertThatThrownBy(endpoint::fetch).hasMessageContaining("its issuer is https://alias.invalid");
    }

    @Test
    void missingMetadataIsReportedWithTheRemedy() {
        issuer.moveMetadata("/elsewhere", realm);

        assertThatThrownBy(endpoint::fetch).hasMessageContainingAll("returned 404", "jwk-set-uri");
    }
}
