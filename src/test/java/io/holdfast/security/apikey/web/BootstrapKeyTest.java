package io.holdfast.security.apikey.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.concurrent.PeriodicScheduler;
import io.holdfast.core.Access;
import io.holdfast.core.AccessRole;
import io.holdfast.core.NodeFiles;
import io.holdfast.core.Request;
import io.holdfast.security.apikey.ApiKeyCommand;
import io.holdfast.security.apikey.ApiKeyHash;
import io.holdfast.security.apikey.ApiKeyId;
import io.holdfast.security.apikey.ApiKeyMachine;
import io.holdfast.security.apikey.ApiKeyPrimitive;
import io.holdfast.web.AccessProperties;
import io.holdfast.web.AccessProperties.Authentication;
import io.holdfast.web.InMemoryCoordinationGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.mock.env.MockEnvironment;

/** Tests the creation and recovery of the admin key. */
@ExtendWith(OutputCaptureExtension.class)
class BootstrapKeyTest {

    private static final String GIVEN = "hf_0123456789abcdef_AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8";
    private static final String GIVEN_ID = "0123456789abcdef";
    private static final String CHANGED = GIVEN.replace(GIVEN_ID, "fedcba9876543210");

    @TempDir
    private Path directory;

    private final InMemoryCoordinationGroup consensus = new InMemoryCoordinationGroup(List.of(ApiKeyPrimitive.KEYS));

    @BeforeEach
    void createDataDirectory() throws IOException {
        Files.createFile(directory.resolve(NodeFiles.IDENTITY));
    }

    @Test
    void withoutAConfiguredKeyTheLeaderCreatesNoneAndNamesTheSetting(CapturedOutput output) {
        consensus.lead();
        var node = first(null);

        assertThat(node.ensureKey()).isTrue();
        assertThat(node.ensureKey()).isTrue();

        assertThat(consensus.<ApiKeyMachine, Boolean>read(ApiKeyPrimitive.KEYS, (keys, _) -> keys.hasAdmin()))
                .isFalse();
        assertThat(output).containsOnlyOnce("holdfast.security.admin-key").doesNotContain("hf_");

        first(GIVEN).ensureKey();
        assertThat(isValid(GIVEN)).as("after following the advice").isTrue();
    }

    @Test
    void aConfiguredKeyIsNotLogged(CapturedOutput output) {
        consensus.lead();

        assertThat(first(GIVEN).ensureKey()).isTrue();

        assertThat(authenticator().of(GIVEN, "127.0.0.1").access().allows(AccessRole.ADMIN))
                .isTrue();
        assertThat(output).doesNotContain("hf_");
    }

    @Test
    void aRequestWithTheConfiguredKeyWaitsForItsCreation() throws Exception {
        consensus.lead();

        assertThat(isAcceptedEarly(first(GIVEN), GIVEN)).as("the first key").isTrue();
        assertThat(isAcceptedEarly(first(CHANGED), CHANGED))
                .as("a key without effect")
                .isFalse();
    }

    @Test
    void aRequestWithAReplacementKeyWaitsForItsCreation() throws Exception {
        consensus.lead();
        first(GIVEN).ensureKey();
        first(CHANGED).ensureKey();

        assertThat(isAcceptedEarly(node(CHANGED, GIVEN_ID), CHANGED)).isTrue();
    }

    @Test
    void aFollowerCreatesNoKey() {
        consensus.follow(InMemoryCoordinationGroup.N2);

        assertThat(first(GIVEN).ensureKey()).isFalse();
    }

    @Test
    void anInvalidConfiguredKeyIsRejected() {
        assertThatThrownBy(() -> first("secret")).hasMessageContaining("keys mint");
    }

    @Test
    void aChangedKeyIsReportedWithTheRecovery(CapturedOutput output) {
        consensus.lead();
        first(GIVEN).ensureKey();
        assertThat(output).doesNotContain("replace-admin-key");

        first(CHANGED).ensureKey();

        assertThat(isValid(CHANGED)).isFalse();
        assertThat(output).contains("replace-admin-key", GIVEN_ID + " (admin)").doesNotContain("hf_");
    }

    @Test
    void aLostKeyIsReplacedOnlyOnceEvenIfItsPrincipalHasTwoKeys() {
        consensus.lead();
        first(GIVEN).ensureKey();
        createExpiringAdmin();
        first(CHANGED).ensureKey();

        assertThat(node(CHANGED, GIVEN_ID).ensureKey()).isTrue();
        assertThat(isValid(CHANGED)).isTrue();
        assertThat(isValid(GIVEN)).isFalse();

        revoke(CHANGED);
        node(CHANGED, GIVEN_ID).ensureKey();
        assertThat(isValid(CHANGED)).isFalse();
    }

    @Test
    void aNewLeaderCompletesAnInterruptedReplacement() {
        consensus.lead();
        first(GIVEN).ensureKey();
        var changed = BearerKey.parse(CHANGED);
        submit(new ApiKeyCommand.Create(changed.key(), "admin", changed.hash(), Access.ALL, 0));
        var node = node(CHANGED, GIVEN_ID);
        consensus.follow(InMemoryCoordinationGroup.N2);
        assertThat(node.ensureKey()).isFalse();

        consensus.lead();

        assertThat(node.ensureKey()).isTrue();
        assertThat(isValid(GIVEN)).isFalse();
    }

    @Test
    void aRevokedKeyDoesNotReturnWhenTheLastAdminKeyExpires(CapturedOutput output) {
        consensus.lead();
        var running = first(GIVEN);
        running.ensureKey();
        createExpiringAdmin();
        revoke(GIVEN);
        consensus.pass(2_000);

        assertThat(running.ensureKey()).isFalse();
        assertThat(output).contains("the last admin key has expired");
        assertThat(first(GIVEN).ensureKey()).as("after a restart").isFalse();

        assertThat(first(CHANGED).ensureKey()).isTrue();
        assertThat(isValid(CHANGED)).isTrue();
        assertThat(isValid(GIVEN)).isFalse();
    }

    @Test
    void withoutAConfiguredKeyARunningLeaderReportsAnExpiredOne(CapturedOutput output) {
        consensus.lead();
        createExpiringAdmin();
        var running = first(null);
        running.ensureKey();
        assertThat(output).doesNotContain("no admin key");
        consensus.pass(2_000);

        assertThat(running.ensureKey()).isTrue();

        assertThat(output).contains("no admin key").doesNotContain("hf_");
    }

    @Test
    void anImpossibleReplacementIsRejected() {
        assertThatThrownBy(() -> node(CHANGED, "true")).hasMessageContaining("16 hexadecimal digits");
        assertThatThrownBy(() -> node(null, GIVEN_ID)).hasMessageContaining("keys mint");
        assertThatThrownBy(() -> node(GIVEN, GIVEN_ID)).hasMessageContaining("another id");
    }

    private void createExpiringAdmin() {
        submit(new ApiKeyCommand.Create(new ApiKeyId(7), "admin", new ApiKeyHash(1, 2, 3, 4), Access.ALL, 1_000));
    }

    private void revoke(String token) {
        submit(new ApiKeyCommand.Revoke(BearerKey.parse(token).key()));
    }

    private void submit(ApiKeyCommand command) {
        consensus.submit(new Request(null, 0, null, command));
    }

    private boolean isValid(String token) {
        return authenticator().of(token, "127.0.0.1") != null;
    }

    private ApiKeyAuthenticator authenticator() {
        return new ApiKeyAuthenticator(consensus, first(null));
    }

    /** Presents a key, and lets the node create its own only when that request is waiting or has ended. */
    private boolean isAcceptedEarly(BootstrapKey node, String token) throws Exception {
        var request = new FutureTask<>(() -> new ApiKeyAuthenticator(consensus, node).of(token, "127.0.0.1"));
        var thread = Thread.ofPlatform().start(request);
        while (thread.isAlive() && thread.getState() != Thread.State.TIMED_WAITING) {
            Thread.sleep(1);
        }
        node.ensureKey();
        return request.get() != null;
    }

    private BootstrapKey first(String given) {
        return node(given, "");
    }

    private BootstrapKey node(String given, String replaced) {
        var access = new AccessProperties(Authentication.REQUIRED, null, null, false, given, null, 10);
        var environment = new MockEnvironment().withProperty("holdfast.node.data-dir", directory.toString());
        return new BootstrapKey(
                consensus, access, new KeyRecoveryProperties(replaced), environment, new PeriodicScheduler());
    }
}
