package io.holdfast.security.apikey;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.core.Access;
import io.holdfast.core.AccessRole;
import io.holdfast.core.AccessRule;
import io.holdfast.core.Result;
import io.holdfast.core.Stamp;
import io.holdfast.security.apikey.ApiKeyCommand.Begin;
import io.holdfast.security.apikey.ApiKeyCommand.Create;
import io.holdfast.security.apikey.ApiKeyCommand.Revoke;
import io.holdfast.security.apikey.ApiKeyResult.Begun;
import io.holdfast.security.apikey.ApiKeyResult.Created;
import io.holdfast.security.apikey.ApiKeyResult.Reason;
import io.holdfast.security.apikey.ApiKeyResult.Refused;
import io.holdfast.security.apikey.ApiKeyResult.Revoked;
import io.holdfast.testing.Rows;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class ApiKeyMachineTest {

    private static final ApiKeyHash HASH = new ApiKeyHash(1, 2, 3, 4);
    private static final ApiKeyId FIRST = new ApiKeyId(1);
    private static final ApiKeyId SECOND = new ApiKeyId(-2);
    private static final Access WRITER =
            new Access(AccessRole.WRITER, List.of(new AccessRule("lock", "a.", AccessRole.WRITER)));

    private final ApiKeyMachine machine = new ApiKeyMachine();
    private long sequence;
    private long now = 1_000;

    @Test
    void aKeyIsFoundUntilItIsRevoked() {
        assertThat(ask(new Create(FIRST, "alice", HASH, WRITER, 0))).isEqualTo(new Created(FIRST));
        assertThat(machine.find(FIRST)).isEqualTo(new ApiKeyView(FIRST, "alice", HASH, WRITER, 1_000, 0));

        assertThat(ask(new Revoke(FIRST))).isEqualTo(new Revoked(FIRST));
        assertThat(machine.find(FIRST)).isNull();
        assertThat(ask(new Revoke(FIRST))).isEqualTo(new Refused(Reason.UNKNOWN));
    }

    @Test
    void aKeyExpires() {
        ask(new Create(FIRST, "alice", HASH, WRITER, 500));
        assertThat(machine.nextDeadline()).isEqualTo(OptionalLong.of(1_500));

        assertThat(machine.timePassed(new Stamp(9, 1_499))).isEmpty();
        assertThat(machine.timePassed(new Stamp(10, 1_500)))
                .containsExactly(new ApiKeyEvent.Ended(FIRST, "alice", ApiKeyEvent.Cause.EXPIRED));
        assertThat(machine.find(FIRST)).isNull();
    }

    @Test
    void aRevokedKeyDoesNotExpire() {
        ask(new Create(FIRST, "alice", HASH, WRITER, 500));
        ask(new Revoke(FIRST));

        assertThat(machine.nextDeadline()).isEmpty();
    }

    @Test
    void aPrincipalHasAtMostTwoKeys() {
        ask(new Create(FIRST, "alice", HASH, WRITER, 0));
        ask(new Create(SECOND, "alice", HASH, WRITER, 0));

        assertThat(ask(new Create(new ApiKeyId(3), "alice", HASH, WRITER, 0))).isEqualTo(new Refused(Reason.LIVE_MAX));
        assertThat(ask(new Create(new ApiKeyId(3), "bob", HASH, WRITER, 0))).isInstanceOf(Created.class);
    }

    @Test
    void aDuplicateKeyIdIsRejected() {
        ask(new Create(FIRST, "alice", HASH, WRITER, 0));

        assertThat(ask(new Create(FIRST, "bob", HASH, WRITER, 0))).isEqualTo(new Refused(Reason.TAKEN));
    }

    @Test
    void theFirstKeyIsCreatedOnlyOnce() {
        assertThat(ask(new Begin(FIRST, "admin", HASH))).isEqualTo(new Created(FIRST));
        assertThat(ask(new Begin(SECOND, "admin", HASH))).isEqualTo(new Begun());
        assertThat(machine.count()).isEqualTo(1);
    }

    @Test
    void theLastUnrestrictedAdminKeyCannotBeRevoked() {
        ask(new Begin(FIRST, "admin", HASH));
        ask(new Create(SECOND, "limited", HASH, new Access(AccessRole.ADMIN, WRITER.rules()), 0));

        assertThat(ask(new Revoke(FIRST))).isEqualTo(new Refused(Reason.LAST_ADMIN));
        ask(new Create(new ApiKeyId(3), "root", HASH, Access.ALL, 0));
        assertThat(ask(new Revoke(FIRST))).isEqualTo(new Revoked(FIRST));
    }

    @Test
    void keysAreListedInOrderOfId() {
        ask(new Create(SECOND, "alice", HASH, WRITER, 0));
        ask(new Create(FIRST, "bob", HASH, WRITER, 0));

        assertThat(machine.list("", null, 10)).extracting(ApiKeyView::key).containsExactly(FIRST, SECOND);
        assertThat(machine.list("", FIRST, 10)).extracting(ApiKeyView::key).containsExactly(SECOND);
        assertThat(machine.list("a", null, 10)).extracting(ApiKeyView::key).containsExactly(SECOND);
    }

    @Test
    void keysSurviveASnapshot() {
        ask(new Create(SECOND, "alice", HASH, WRITER, 500));
        ask(new Begin(FIRST, "admin", HASH));
        var rows = new Rows();
        machine.save(rows);

        var loaded = new ApiKeyMachine();
        loaded.load(rows.source(), 1);

        assertThat(loaded.find(SECOND)).isEqualTo(machine.find(SECOND));
        assertThat(loaded.nextDeadline()).isEqualTo(machine.nextDeadline());
        assertThat(loaded.hasAdmin()).isTrue();
    }

    @Test
    void anInvalidPrincipalIsRejected() {
        for (var name : List.of("", "two words", "tab\t", "x".repeat(129), "\u00e9")) {
            assertThatThrownBy(() -> new Create(FIRST, name, HASH, WRITER, 0))
                    .isInstanceOf(IllegalArgumentException.class);
        }
    }

    @Test
    void anIdIsParsedFromItsText() {
        assertThat(ApiKeyId.parse(SECOND.toString())).isEqualTo(SECOND);
        assertThat(FIRST).hasToString("0000000000000001");
        assertThatThrownBy(() -> ApiKeyId.parse("XY")).isInstanceOf(IllegalArgumentException.class);
    }

    private Result ask(ApiKeyCommand command) {
        return machine.apply(new Stamp(++sequence, now), command).result();
    }
}
