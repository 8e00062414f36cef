package io.holdfast.apikey.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.apikey.ApiKeyPrimitive;
import io.holdfast.core.AccessRole;
import io.holdfast.web.AccessProperties;
import io.holdfast.web.AccessProperties.Authentication;
import io.holdfast.web.InMemoryCoordinationGroup;
import io.holdfast.web.RandomIds;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** Tests the creation of the first admin key. */
@ExtendWith(OutputCaptureExtension.class)
class BootstrapKeyTest {

    private static final Pattern SHOWN = Pattern.compile("key=(hf_[0-9a-f]{16}_[A-Za-z0-9_-]{43})");
    private static final String GIVEN = "hf_0123456789abcdef_AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8";

    private final InMemoryCoordinationGroup consensus = new InMemoryCoordinationGroup(List.of(ApiKeyPrimitive.KEYS));
    private final ApiKeyAuthenticator ring = new ApiKeyAuthenticator(consensus);

    @Test
    void withoutAConfiguredKeyTheLeaderLogsANewOneOnce(CapturedOutput output) {
        consensus.lead();

        assertThat(first(null).ensureKey()).isTrue();
        assertThat(first(null).ensureKey()).isTrue();

        var shown = SHOWN.matcher(output);
        assertThat(shown.find()).isTrue();
        var caller = ring.of(shown.group(1), "127.0.0.1");
        assertThat(caller).isNotNull();
        assertThat(caller.access().allows(AccessRole.ADMIN)).isTrue();
        assertThat(shown.find()).as("it is printed once").isFalse();
    }

    @Test
    void aConfiguredKeyIsNotLogged(CapturedOutput output) {
        consensus.lead();

        assertThat(first(GIVEN).ensureKey()).isTrue();

        assertThat(ring.of(GIVEN, "127.0.0.1")).isNotNull();
        assertThat(output).doesNotContain("hf_");
    }

    @Test
    void aFollowerCreatesNoKey(CapturedOutput output) {
        consensus.follow(InMemoryCoordinationGroup.N2);

        assertThat(first(null).ensureKey()).isFalse();

        assertThat(output).doesNotContain("hf_");
    }

    @Test
    void anInvalidConfiguredKeyIsRejected() {
        assertThatThrownBy(() -> first("secret")).hasMessageContaining("keys mint");
    }

    private BootstrapKey first(String given) {
        var access = new AccessProperties(Authentication.REQUIRED, null, null, false, given, null, 10);
        return new BootstrapKey(consensus, new ApiKeyGenerator(new RandomIds()), access);
    }
}
