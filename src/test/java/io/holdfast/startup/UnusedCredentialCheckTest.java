package io.holdfast.startup;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.mock.env.MockEnvironment;

class UnusedCredentialCheckTest {

    private static final String AUTHENTICATION = "HOLDFAST_SECURITY_AUTHENTICATION";

    @ParameterizedTest
    @ValueSource(
            strings = {
                "HOLDFAST_SECURITY_ADMIN_KEY",
                "HOLDFAST_SECURITY_ADMIN_KEY_FILE",
                "HOLDFAST_SECURITY_ISSUERS_SSO_URI",
                "SPRING_SECURITY_OAUTH2_RESOURCESERVER_JWT_ISSUERURI"
            })
    void credentialNeedsAnExplicitChoiceOfAuthentication(String name) {
        assertThat(errors(Map.of(name, "value")))
                .singleElement()
                .asString()
                .contains("holdfast.security.authentication=required");
        assertThat(errors(Map.of(name, "value", AUTHENTICATION, "required"))).isEmpty();
        assertThat(errors(Map.of(name, "value", AUTHENTICATION, "off"))).isEmpty();
    }

    @Test
    void emptyKeyCountsAsUnset() {
        assertThat(errors(Map.of("HOLDFAST_SECURITY_ADMIN_KEY", ""))).isEmpty();
    }

    private static List<String> errors(Map<String, String> variables) {
        var environment = new MockEnvironment();
        environment
                .getPropertySources()
                .addFirst(new SystemEnvironmentPropertySource("systemEnvironment", new HashMap<>(variables)));
        return new PropertyCheck(KnownProperties.load()).check(environment).errors();
    }
}
