package io.holdfast.web.routing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.core.Access;
import io.holdfast.core.AccessRole;
import io.holdfast.core.AccessRule;
import io.holdfast.web.Caller;
import io.holdfast.web.routing.ForwardSignature.Sealed;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The signed caller of a forwarded request cannot be forged or changed by a client. */
class ForwardSignatureTest {

    private static final byte[] BODY = "{}".getBytes(StandardCharsets.UTF_8);
    private static final Sealed REQUEST = new Sealed("POST", "/api/v1/locks/demo/acquire", "key-1", BODY);
    private static final Caller ALICE = new Caller(
            "alice",
            "0123456789abcdef",
            new Access(
                    AccessRole.WRITER,
                    List.of(
                            new AccessRule("lock", "a.", AccessRole.READER),
                            new AccessRule("*", "", AccessRole.WRITER))),
            "10.0.0.7");
    private static final long NOW = 1_800_000_000;

    private final ForwardSignature forwardSignature = new ForwardSignature("x".repeat(32));

    @Test
    void aSignatureContainsTheCaller() {
        var opened = forwardSignature.open(forwardSignature.sign(ALICE, REQUEST, NOW), REQUEST, NOW + 60);

        assertThat(opened).isNotNull();
        assertThat(opened.caller()).isEqualTo(ALICE);
        assertThat(opened.covers(BODY)).isTrue();
        assertThat(opened.covers(new byte[0])).isFalse();
    }

    @Test
    void aSignatureIsValidForOneRequestOnly() {
        var header = forwardSignature.sign(ALICE, REQUEST, NOW);

        assertThat(forwardSignature.open(header, new Sealed("PUT", REQUEST.target(), REQUEST.key(), BODY), NOW))
                .isNull();
        assertThat(forwardSignature.open(
                        header, new Sealed("POST", "/api/v1/locks/other/acquire", REQUEST.key(), BODY), NOW))
                .isNull();
        assertThat(forwardSignature.open(header, new Sealed("POST", REQUEST.target(), "key-2", BODY), NOW))
                .isNull();
    }

    @Test
    void aSignatureExpires() {
        var header = forwardSignature.sign(ALICE, REQUEST, NOW);

        assertThat(forwardSignature.open(header, REQUEST, NOW + 299)).isNotNull();
        assertThat(forwardSignature.open(header, REQUEST, NOW + 301)).isNull();
        assertThat(forwardSignature.open(header, REQUEST, NOW - 301)).isNull();
    }

    @Test
    void signatureIsInvalidUnderAnotherSecret() {
        assertThat(new ForwardSignature("y".repeat(32)).open(forwardSignature.sign(ALICE, REQUEST, NOW), REQUEST, NOW))
                .isNull();
    }

    @Test
    void aChangedSignatureIsInvalid() {
        var header = forwardSignature.sign(ALICE, REQUEST, NOW);

        for (int i = 0; i < header.length(); i++) {
            var other = header.charAt(i) == 'A' ? 'B' : 'A';
            var changed = header.substring(0, i) + other + header.substring(i + 1);
            // The last Base64 character of a digest has unused bits.
            if (i < header.length() - 1) {
                assertThat(forwardSignature.open(changed, REQUEST, NOW))
                        .as(changed)
                        .isNull();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ".", "....", "v1....", "v2.1.2.3.4", "v1.1.2.3.4.5", "v1.x.YQ.YQ.YQ"})
    void malformedSignaturesAreRejected(String header) {
        assertThat(forwardSignature.open(header, REQUEST, NOW)).isNull();
    }

    @Test
    void aShortSecretIsRefused() {
        assertThatThrownBy(() -> new ForwardSignature("short")).hasMessageContaining("openssl rand -hex 32");
    }
}
