package io.holdfast.security.apikey.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.cluster.NoLeaderException;
import io.holdfast.concurrent.PeriodicScheduler;
import io.holdfast.core.Request;
import io.holdfast.security.apikey.ApiKeyCommand;
import io.holdfast.security.apikey.ApiKeyId;
import io.holdfast.security.apikey.ApiKeyPrimitive;
import io.holdfast.web.AccessProperties;
import io.holdfast.web.InMemoryCoordinationGroup;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.mock.env.MockEnvironment;

/** A node's copy of the keys may lag behind: keys in it are trusted, and missing keys are looked up linearizably. */
class ApiKeyAuthenticatorTest {

    private static final BearerKey KNOWN =
            BearerKey.of(ApiKeyId.parse("0123456789abcdef"), new byte[BearerKey.SECRET_BYTES]);
    private static final BearerKey OTHER =
            BearerKey.of(ApiKeyId.parse("fedcba9876543210"), new byte[BearerKey.SECRET_BYTES]);
    private static final String HERE = "127.0.0.1";

    private final InMemoryCoordinationGroup coordinationGroup =
            new InMemoryCoordinationGroup(List.of(ApiKeyPrimitive.KEYS));
    private final ApiKeyAuthenticator authenticator = new ApiKeyAuthenticator(
            coordinationGroup,
            new BootstrapKey(
                    coordinationGroup,
                    new AccessProperties(AccessProperties.Authentication.REQUIRED, null, null, false, null, null, 10),
                    new KeyRecoveryProperties(""),
                    new MockEnvironment(),
                    new PeriodicScheduler()));

    @Test
    void anUnknownKeyIsRejectedOnlyAfterALinearizableRead() {
        assertThat(authenticator.of(OTHER.token(), HERE)).isNull();
    }

    @Test
    void aKeyIsNotRejectedWithoutAMajority() {
        coordinationGroup.failNext(() -> new NoLeaderException("no majority"));

        assertThatThrownBy(() -> authenticator.of(OTHER.token(), HERE)).isInstanceOf(NoLeaderException.class);

        assertThat(authenticator.of(OTHER.token(), HERE))
                .as("the failed lookup was not cached")
                .isNull();
    }

    @Test
    void locallyKnownKeyIsAcceptedWithoutAMajority() {
        coordinationGroup.submit(
                new Request(null, 0, null, new ApiKeyCommand.Begin(KNOWN.key(), "admin", KNOWN.hash())));
        coordinationGroup.failNext(() -> new NoLeaderException("no majority"));

        assertThat(authenticator.of(KNOWN.token(), HERE)).isNotNull();
    }
}
