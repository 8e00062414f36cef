package io.holdfast.membergroup;

import static io.holdfast.membergroup.MemberGroupLimits.EMPTY_MAX;
import static io.holdfast.membergroup.MemberGroupLimits.GROUPS_MAX;
import static io.holdfast.membergroup.MemberGroupLimits.MEMBERS_MAX;
import static io.holdfast.membergroup.MemberGroupLimits.SESSION_ROWS_MAX;
import static io.holdfast.membergroup.MemberGroupLimits.VALUE_LENGTH_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.holdfast.core.SessionId;
import io.holdfast.core.Stamp;
import io.holdfast.membergroup.MemberGroupCommand.Join;
import io.holdfast.membergroup.MemberGroupCommand.Leave;
import io.holdfast.membergroup.MemberGroupResult.Joined;
import io.holdfast.membergroup.MemberGroupResult.Reason;
import io.holdfast.membergroup.MemberGroupResult.Refused;
import io.holdfast.membergroup.MemberGroupResult.Updated;
import io.holdfast.testing.Concurrent;
import org.junit.jupiter.api.Test;

/** Tests every limit at its boundary: the last value that is allowed, and the first that is not. */
@Concurrent
class MemberGroupLimitsTest {

    private static final MemberGroupName WORKERS = new MemberGroupName("workers");
    private static final MemberName M = new MemberName("m");
    private static final SessionId ALICE = new SessionId(0, 1);

    private final MemberGroupMachine machine = new MemberGroupMachine();
    private long sequence;

    private MemberGroupResult ask(MemberGroupCommand command) {
        return machine.apply(new Stamp(++sequence, 0), command).result();
    }

    private MemberGroupResult join(String group, String member, SessionId session) {
        return ask(new Join(new MemberGroupName(group), new MemberName(member), session, ""));
    }

    private static SessionId session(int number) {
        return new SessionId(1, number / SESSION_ROWS_MAX);
    }

    @Test
    void membersPerGroupAreLimited() {
        for (int i = 0; i < MEMBERS_MAX; i++) {
            assertThat(join("workers", "m" + i, session(i))).isInstanceOf(Joined.class);
        }

        assertThat(join("workers", "one-more", ALICE)).isEqualTo(new Refused(Reason.MEMBERS_MAX));
        assertThat(ask(new Join(WORKERS, new MemberName("m0"), session(0), "new")))
                .isInstanceOf(Updated.class);
        assertThat(join("others", "m", ALICE)).isInstanceOf(Joined.class);
    }

    @Test
    void numberOfGroupsIsLimited() {
        for (int i = 0; i < GROUPS_MAX; i++) {
            join("g" + i, "m", session(i));
        }

        assertThat(join("one-more", "m", ALICE)).isEqualTo(new Refused(Reason.GROUPS_MAX));
        assertThat(join("g0", "m2", ALICE)).isInstanceOf(Joined.class);
    }

    @Test
    void membershipsPerSessionAreLimited() {
        for (int i = 0; i < SESSION_ROWS_MAX; i++) {
            assertThat(join("workers", "m" + i, ALICE)).isInstanceOf(Joined.class);
        }

        assertThat(join("workers", "one-more", ALICE)).isEqualTo(new Refused(Reason.SESSION_ROWS_MAX));
        assertThat(machine.sessionEnded(new Stamp(++sequence, 0), ALICE)).hasSize(SESSION_ROWS_MAX);
        assertThat(machine.uses(ALICE)).isFalse();
    }

    /** A removed group reports a higher version, so watchers may wake spuriously but never miss a change. */
    @Test
    void retainedEmptyGroupsAreLimitedAndNoVersionDecreases() {
        long emptied = empty(WORKERS);
        for (int i = 1; i < EMPTY_MAX; i++) {
            empty(new MemberGroupName("g" + i));
        }
        assertThat(machine.queries().inspect(WORKERS, 0, 1).version()).isEqualTo(emptied);
        assertThat(machine.queries().inspect(new MemberGroupName("never"), 0, 1).version())
                .isZero();

        empty(new MemberGroupName("one-more"));
        empty(new MemberGroupName("and-one-more"));

        assertThat(machine.queries().inspect(WORKERS, 0, 1).version()).isGreaterThan(emptied);
    }

    private long empty(MemberGroupName group) {
        ask(new Join(group, M, ALICE, ""));
        ask(new Leave(group, M, ALICE));
        return sequence;
    }

    @Test
    void memberValueLengthIsLimited() {
        var longest = "v".repeat(VALUE_LENGTH_MAX);

        assertThatCode(() -> new Join(WORKERS, M, ALICE, longest)).doesNotThrowAnyException();
        assertThatIllegalArgumentException().isThrownBy(() -> new Join(WORKERS, M, ALICE, longest + "v"));
    }

    @Test
    void namesMustFollowNameSyntax() {
        assertThatIllegalArgumentException().isThrownBy(() -> new MemberGroupName(""));
        assertThatIllegalArgumentException().isThrownBy(() -> new MemberName("a\nb"));
    }
}
