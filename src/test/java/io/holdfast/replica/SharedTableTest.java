package io.holdfast.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cluster.UsageTally;
import io.holdfast.core.Command;
import io.holdfast.core.FeatureBound;
import io.holdfast.core.IdempotencyKey;
import io.holdfast.core.Limit;
import io.holdfast.core.LimitConsumer;
import io.holdfast.core.Primitive;
import io.holdfast.core.Request;
import io.holdfast.core.Result;
import io.holdfast.core.SessionId;
import io.holdfast.election.Candidate;
import io.holdfast.election.ElectionCommand;
import io.holdfast.election.ElectionName;
import io.holdfast.election.ElectionPrimitive;
import io.holdfast.membergroup.MemberGroupCommand;
import io.holdfast.membergroup.MemberGroupName;
import io.holdfast.membergroup.MemberGroupPrimitive;
import io.holdfast.membergroup.MemberName;
import io.holdfast.semaphore.SemaphoreCommand;
import io.holdfast.semaphore.SemaphoreName;
import io.holdfast.semaphore.SemaphorePrimitive;
import io.holdfast.session.SessionCommand;
import io.holdfast.testing.Concurrent;
import io.holdfast.testing.Replicas;
import io.holdfast.testing.Snapshot;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Concurrent
class SharedTableTest {

    private static final List<Primitive<?, ?>> PRIMITIVES =
            List.of(SemaphorePrimitive.SEMAPHORES, ElectionPrimitive.ELECTIONS, MemberGroupPrimitive.GROUPS);
    private static final int SHARE = 90_000;

    private Replica replica = Replicas.of(PRIMITIVES);
    private int keys;

    private Result apply(@Nullable String principal, boolean revised, Command command) {
        var key = principal == null ? null : new IdempotencyKey(principal, "k" + keys++);
        var request = new Request(key, 0, null, null, command, revised ? FeatureBound.CURRENT : FeatureBound.FIRST, 0);
        return replica.apply(new LogEntry(0, List.of(request)))
                .outcomes()
                .getFirst()
                .result();
    }

    private SessionId open(String principal) {
        var session = new SessionId(0, keys);
        apply(principal, true, ReplicaFixture.opening(session));
        return session;
    }

    private static Command take(Limit table, SessionId session, String name) {
        return table == Limit.GROUPS
                ? new MemberGroupCommand.Join(new MemberGroupName(name), new MemberName("m"), session, "")
                : new ElectionCommand.Campaign(new ElectionName(name), new Candidate(session, "c"), "", 0, 0, 5_000);
    }

    @ParameterizedTest
    @EnumSource(names = {"ELECTIONS", "GROUPS"})
    void principalLeavesATenthOfTheTableToOthers(Limit table) {
        var first = open("bulk");
        var session = first;
        for (int i = 1; i <= SHARE; i++) {
            apply(null, true, take(table, session, "name-" + i));
            session = i % 1_000 == 0 ? open("bulk") : session;
        }
        replica = Snapshot.of(replica).restore(Replicas.of(PRIMITIVES));
        var tally = new UsageTally();
        replica.reportUsage(tally);

        assertThat(tally.usages())
                .containsEntry(table, new UsageTally.Usage(LimitConsumer.principal("bulk"), SHARE, 100_000));
        assertThat(tally.largest()).hasToString("sessions of bulk");
        assertThat(apply("bulk", true, take(table, session, "more")).isTemporary())
                .isTrue();
        assertThat(apply("billing", true, take(table, open("billing"), "other")).isTemporary())
                .isFalse();
        assertThat(apply("bulk", false, take(table, session, "of-an-old-log")).isTemporary())
                .isFalse();
        apply("bulk", true, new SessionCommand.EndSession(first));
        assertThat(apply("bulk", true, take(table, session, "more")).isTemporary())
                .isFalse();
    }

    @Test
    void changingASemaphoreNeedsNoRoom() {
        var define = ReplicaFixture.request(new SemaphoreCommand.Define(new SemaphoreName("exports"), 1));
        assertThat(replica.growsBy(define)).isTrue();

        apply(null, true, define.command());

        assertThat(replica.growsBy(define)).isFalse();
    }
}
