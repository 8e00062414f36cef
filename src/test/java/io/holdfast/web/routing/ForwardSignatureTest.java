package io.holdfast.web.routing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.core.Access;
import io.holdfast.core.AccessRole;
import io.holdfast.core.AccessRule;
import io.holdfast.web.Caller;
import io.holdfast.web.routing.ForwardSignature.Sealed;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.InstantSource;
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

    private final ForwardSignature forwardSignature = at(NOW);

    private static ForwardSignature at(long seconds) {
        return new ForwardSignature("x".repeat(32), clock(seconds));
    }

    private static InstantSource clock(long seconds) {
        return InstantSource.fixed(Instant.ofEpochSecond(seconds));
    }

    @Test
    void aSignatureContainsTheCaller() {
        var opened = at(NOW + 60).open(forwardSignature.sign(ALICE, REQUEST), REQUEST);

        assertThat(opened).isNotNull();
        assertThat(opened.caller()).isEqualTo(ALICE);
        assertThat(opened.covers(BODY)).isTrue();
        assertThat(opened.covers(new byte[0])).isFalse();
    }

    @Test
    void aSignatureIsValidForOneRequestOnly() {
        var header = forwardSignature.sign(ALICE, REQUEST);

        assertThat(forwardSignature.open(header, new Sealed("PUT", REQUEST.target(), REQUEST.key(), BODY)))
                .isNull();
        assertThat(forwardSignature.open(
                        header, new Sealed("POST", "/api/v1/locks/other/acquire", REQUEST.key(), BODY)))
                .isNull();
        assertThat(forwardSignature.open(header, new Sealed("POST", REQUEST.target(), "key-2", BODY)))
                .isNull();
    }

    @Test
    void aSignatureExpires() {
        var header = forwardSignature.sign(ALICE, REQUEST);

        assertThat(at(NOW + 299).open(header, REQUEST)).isNotNull();
        assertThat(at(NOW + 301).open(header, REQUEST)).isNull();
        assertThat(at(NOW - 301).open(header, REQUEST)).isNull();
    }

    @Test
    void signatureIsInvalidUnderAnotherSecret() {
        assertThat(new ForwardSignature("y".repeat(32), clock(NOW))
                        .open(forwardSignature.sign(ALICE, REQUEST), REQUEST))
                .isNull();
    }

    @Test
    void aChangedSignatureIsInvalid() {
        var header = forwardSignature.sign(ALICE, REQUEST);

        for (int i = 0; i < header.length(); i++) {
            var other = header.charAt(i) == 'A' ? 'B' : 'A';
            var changed = header.substring(0, i) + other + header.substring(i + 1);
            // The last Base64 character of a digest has unused bits.
            if (i < header.length() - 1) {
                assertThat(forwardSignature.open(changed, REQUEST)).as(changed).isNull();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ".", "....", "v1....", "v2.1.2.3.4", "v1.1.2.3.4.5", "v1.x.YQ.YQ.YQ"})
    void malformedSignaturesAreRejected(String header) {
        assertThat(forwardSignature.open(header, REQUEST)).isNull();
    }

    @Test
    void aShortSecretIsRefused() {
        assertThatThrownBy(() -> new ForwardSignature("short", clock(NOW)))
                .hasMessageContaining("openssl rand -hex 32");
    }
}
