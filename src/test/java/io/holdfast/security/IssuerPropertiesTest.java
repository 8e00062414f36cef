package io.holdfast.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.mock.env.MockEnvironment;

/** Binds an issuer from environment variables, as in a container. */
class IssuerPropertiesTest {

    private static final String VARIABLE = "HOLDFAST_SECURITY_ISSUERS_SSO_";

    private final MockEnvironment environment = new MockEnvironment();

    private IssuerProperties bind(String name, String value) {
        var variables = new HashMap<String, Object>(Map.of(
                VARIABLE + "URI",
                "https://sso.invalid",
                VARIABLE + "MAPPINGS_0_VALUE",
                "carol",
                VARIABLE + "MAPPINGS_0_ROLE",
                "writer",
                VARIABLE + "MAPPINGS_0_RULES",
                "lock:a.,queue:a."));
        variables.put(VARIABLE + name, value);
        environment.getPropertySources().addFirst(new SystemEnvironmentPropertySource("systemEnvironment", variables));
        IssuerProperties.checkNames(environment);
        return Binder.get(environment).bindOrCreate("holdfast.security", IssuerProperties.class);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "MAPPINGS_0_RULE | lock:a. | there is no setting",
                "AUDIENCE | holdfast | there is no setting",
                "URI | '' | uri must be set",
                "URI | sso.invalid | uri must be an https or http URL",
                "JWK_SET_URI | keys.json | jwk-set-uri must be",
                "SSL_BUNDLE | none | ssl-bundle is unknown",
                "TOKEN_FILE | token | requires an https jwk-set-uri",
                "MAPPINGS_0_ROLE | king | mappings[0]: a role must be one of",
                "MAPPINGS_0_ROLE | metrics | cannot have rules",
                "MAPPINGS_1_ROLE | reader | mappings[1]: claim, value and role",
                "MAPPINGS_0_VALUE | *@example.com | only at the end",
                "MAPPINGS_0_RULES | qeue:a. | did you mean queue?",
                "MAPPINGS_0_RULES | admin@lock: | must not exceed the role writer"
            })
    void anInvalidSettingPreventsTheStart(String name, String value, String message) {
        var decoders = new TokenDecoders(
                InstantSource.system(),
                new SigningKeyProperties(Duration.ofMinutes(5), Duration.ZERO),
                new DefaultSslBundleRegistry());

        assertThatThrownBy(() -> TrustedIssuer.named(bind(name, value), decoders))
                .isInstanceOf(UnsafeSettingException.class)
                .hasMessageContainingAll("holdfast.security.issuers.sso.", message);
    }

    @Test
    void anIssuerWithoutAnAudiencePreventsTheStart() {
        assertThatThrownBy(() -> IssuerCheck.check(environment, bind("AUDIENCES", ""), false, true))
                .isInstanceOf(UnsafeSettingException.class)
                .hasMessageStartingWith("holdfast.security.issuers.sso.audiences");
        assertThatThrownBy(() -> IssuerCheck.check(environment, bind("AUDIENCES", "holdfast"), true, true))
                .isInstanceOf(UnsafeSettingException.class)
                .hasMessageStartingWith("spring.security.oauth2.resourceserver.jwt.audiences");
    }

    @Test
    void issuersWithAudiencesCauseAWarningOnlyWithoutAuthentication() {
        environment.setProperty("spring.security.oauth2.resourceserver.jwt.audiences[0]", "holdfast");
        var issuers = bind("AUDIENCES", "holdfast");

        assertThat(IssuerCheck.check(environment, issuers, true, true)).isEmpty();
        assertThat(IssuerCheck.check(environment, issuers, false, false))
                .singleElement()
                .asString()
                .contains("authentication is off");
    }
}
