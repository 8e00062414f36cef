package io.holdfast.cache.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cache.CacheCommand;
import io.holdfast.cache.CacheCommand.Configure;
import io.holdfast.cache.CacheCommand.Delete;
import io.holdfast.cache.CacheCommand.GrantFill;
import io.holdfast.cache.CacheCommand.NewEntry;
import io.holdfast.cache.CacheCommand.ReturnFill;
import io.holdfast.cache.CacheCommand.Write;
import io.holdfast.cache.CacheKey;
import io.holdfast.cache.CacheName;
import io.holdfast.cache.CacheResult.FillGranted;
import io.holdfast.cache.CacheResult.FillPending;
import io.holdfast.cache.CacheResult.Reason;
import io.holdfast.cache.CacheResult.Refused;
import io.holdfast.cache.CacheResult.Written;
import io.holdfast.cache.CacheSettings;
import io.holdfast.cache.FillLease;
import io.holdfast.cache.Freshness;
import io.holdfast.cache.partition.CacheMachine;
import io.holdfast.cluster.LeaderResponder;
import io.holdfast.core.IdempotencyKey;
import io.holdfast.core.InMemoryKeyValueStore;
import io.holdfast.core.RemoteQuery;
import io.holdfast.core.RemoteQueryResult;
import io.holdfast.core.Request;
import io.holdfast.core.Stamp;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FillLeasesTest {

    private static final CacheKey ALICE = new CacheKey(new CacheName("users"), "alice");
    private static final long SECONDS = 1_000_000_000;
    private static final Refused VOID = new Refused(Reason.FILL_VOID, 0);

    private final CacheMachine machine = new CacheMachine(new InMemoryKeyValueStore());
    private long nanos;
    private long term = 1;
    private long sequence;
    private final FillLeases desk = new FillLeases(() -> nanos);

    private final LeaderResponder.LeaderContext leaderContext = new LeaderResponder.LeaderContext() {
        @Override
        public long term() {
            return term;
        }

        @Override
        public RemoteQueryResult ask(RemoteQuery<?> inquiry) {
            return machine.query(inquiry, 0);
        }
    };

    @BeforeEach
    void configure() {
        apply(new Configure(ALICE.cache(), 1, 1, CacheSettings.DEFAULT, 1_000));
    }

    private Object apply(CacheCommand command) {
        return machine.apply(new Stamp(++sequence, 0), command).result();
    }

    private Object ask() {
        return ask("");
    }

    private Object ask(String principal) {
        return desk.answer(leaderContext, new Request(null, 0, null, new GrantFill(ALICE, principal, 0, 10_000)));
    }

    private Object giveBack(String principal, FillLease lease) {
        return desk.answer(
                leaderContext, new Request(new IdempotencyKey(principal, "r"), 0, null, new ReturnFill(ALICE, lease)));
    }

    private Object renew(String principal, FillLease lease) {
        var renewal = GrantFill.renewal(ALICE, principal, lease, 10_000);
        return desk.answer(leaderContext, new Request(null, 0, null, renewal));
    }

    private FillLease granted() {
        return ((FillGranted) ask()).lease();
    }

    private Object fill(FillLease lease) {
        return desk.answer(leaderContext, new Request(null, 0, null, write(lease)));
    }

    private Object fill(String principal, FillLease lease) {
        return desk.answer(leaderContext, new Request(new IdempotencyKey(principal, "k"), 0, null, write(lease)));
    }

    private static Write write(FillLease lease) {
        return new Write(
                ALICE, new NewEntry(null, Freshness.NEVER_EXPIRES, List.of()), CacheCommand.ANY_VERSION, lease);
    }

    @Test
    void leaseIsDiscardedWithItsCache() {
        var lease = granted();

        desk.retain(_ -> true);
        var whileItExists = ask();
        desk.retain(_ -> false);

        assertThat(whileItExists).isInstanceOf(FillPending.class);
        assertThat(fill(lease)).isEqualTo(VOID);
    }

    @Test
    void oneClientGetsTheLeaseAndOthersGetItsRemainingTime() {
        granted();
        nanos = 4 * SECONDS;

        assertThat(ask()).isEqualTo(new FillPending(6_000));
    }

    @Test
    void expiredLeasePassesToAnotherClient() {
        var first = granted();
        nanos = 10 * SECONDS;
        var late = fill(first);
        var second = granted();

        assertThat(late)
                .as("until somebody else has one, its holder is welcome")
                .isNull();
        assertThat(fill(first)).isNull();
        assertThat(fill(second)).isNull();
    }

    @Test
    void firstOfSeveralSlowLoadsIsStored() {
        var first = ((FillGranted) ask("alice")).lease();
        nanos = 10 * SECONDS;
        var second = granted();
        nanos = 20 * SECONDS;
        granted();

        assertThat(fill("bob", first)).isEqualTo(new Refused(Reason.FILL_FOREIGN, 0));
        assertThat(fill("alice", first)).isNull();
        assertThat(apply(write(first))).isInstanceOf(Written.class);
        assertThat(apply(write(second))).isInstanceOf(Refused.class);
    }

    @Test
    void oldestSupersededLeaseIsForgottenAtTheLimit() {
        var leases = new ArrayList<FillLease>();
        while (leases.size() < FillLeases.SUPERSEDED_MAX + 2) {
            leases.add(granted());
            nanos += 10 * SECONDS;
        }

        assertThat(fill(leases.get(0))).isEqualTo(VOID);
        assertThat(fill(leases.get(1))).isNull();
    }

    @Test
    void fullTableDropsExpiredLeasesAndOtherwiseAllLeases() {
        grantOthers(FillLeases.LEASES_MAX - 1);
        nanos += 10 * SECONDS;
        var lease = granted();

        grantOthers(1);
        assertThat(ask()).isEqualTo(new FillPending(10_000));

        grantOthers(FillLeases.LEASES_MAX);
        assertThat(fill(lease)).isEqualTo(VOID);
        assertThat(fill(granted())).isNull();
    }

    private void grantOthers(int count) {
        for (int i = 0; i < count; i++) {
            var grant = new GrantFill(new CacheKey(ALICE.cache(), "key" + i), "", 0, 10_000);
            desk.answer(leaderContext, new Request(null, 0, null, grant));
        }
    }

    @Test
    void renewalsKeepOthersWaitingForFiveMinutes() {
        var lease = granted();
        for (nanos = 0; nanos < 300 * SECONDS; nanos += 5 * SECONDS) {
            assertThat(renew("", lease)).isEqualTo(new FillGranted(lease, 10_000));
            assertThat(ask()).isEqualTo(new FillPending(10_000));
        }

        assertThat(renew("", lease)).isEqualTo(VOID);
        nanos += 5 * SECONDS;
        assertThat(granted()).isNotEqualTo(lease);
    }

    @Test
    void onlyTheHolderOfTheCurrentLeaseCanRenewIt() {
        var superseded = ((FillGranted) ask("alice")).lease();
        assertThat(renew("bob", superseded)).isEqualTo(new Refused(Reason.FILL_FOREIGN, 0));
        nanos = 10 * SECONDS;
        var returned = granted();
        assertThat(renew("alice", superseded)).isEqualTo(VOID);
        giveBack("", returned);
        assertThat(renew("", returned)).isEqualTo(VOID);
        var outdated = granted();
        apply(new Delete(ALICE, CacheCommand.ANY_VERSION));
        assertThat(renew("", outdated)).isEqualTo(VOID);
        var ofEarlierTerm = granted();
        term = 2;
        assertThat(renew("", ofEarlierTerm)).isEqualTo(VOID);
    }

    @Test
    void leaseIsValidOnlyForItsPrincipal() {
        var lease = ((FillGranted) ask("alice")).lease();

        assertThat(fill("bob", lease)).isEqualTo(new Refused(Reason.FILL_FOREIGN, 0));
        assertThat(fill(lease)).isEqualTo(new Refused(Reason.FILL_FOREIGN, 0));
        assertThat(giveBack("bob", lease)).isEqualTo(new Refused(Reason.FILL_FOREIGN, 0));
        assertThat(fill("alice", lease)).isNull();
    }

    @Test
    void returnedLeasePassesToAnotherClient() {
        var first = granted();
        var returned = giveBack("", first);
        var again = giveBack("", first);
        var second = granted();

        assertThat(returned).as("the log wakes those who wait").isNull();
        assertThat(again).as("the first attempt may have been lost").isNull();
        assertThat(giveBack("", first)).isNull();
        assertThat(ask()).as("the second one stays").isInstanceOf(FillPending.class);
        assertThat(fill(second)).isNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {"returned", "expired", "refused", "of an earlier term"})
    void secondUnusedLeaseInARowAdmitsAllCallersForFiveSeconds(String first) {
        var lease = granted();
        switch (first) {
            case "expired" -> nanos += 10 * SECONDS;
            case "refused" -> assertThat(fill(lease)).isNull();
            case "of an earlier term" -> term++;
            default -> {}
        }
        if (!first.equals("expired")) {
            assertThat(giveBack("", lease)).isNull();
        }
        var second = granted();
        assertThat(ask()).isInstanceOf(FillPending.class);
        nanos += 9 * SECONDS;
        giveBack("", second);

        var concurrent = List.of(granted(), granted(), granted());
        nanos += 4 * SECONDS;
        giveBack("", granted());
        granted();

        assertThat(concurrent).allMatch(each -> fill(each) == null);
        nanos += SECONDS;
        assertThat(ask()).isInstanceOf(FillPending.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"overlap", "success", "pause", "many other keys"})
    void failuresThatAreNotInARowKeepTheLeaseExclusive(String between) {
        var first = granted();
        if (!between.equals("overlap")) {
            giveBack("", first);
        }
        switch (between) {
            case "success" -> fill(granted());
            case "pause" -> nanos += 5 * SECONDS;
            case "many other keys" -> returnOthers(FailedLoads.KEYS_MAX, first);
            default -> {}
        }
        apply(new Delete(ALICE, CacheCommand.ANY_VERSION));
        var second = granted();
        if (between.equals("overlap")) {
            giveBack("", first);
        }
        giveBack("", second);

        granted();
        assertThat(ask()).isInstanceOf(FillPending.class);
    }

    private void returnOthers(int count, FillLease lease) {
        for (int i = 0; i < count; i++) {
            var returned = new ReturnFill(new CacheKey(ALICE.cache(), "key" + i), lease);
            desk.answer(leaderContext, new Request(null, 0, null, returned));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void overtakenLoadsAdmitAllCallersOnlyIfTheyFail(boolean fails) {
        var running = granted();
        for (int i = 0; i < 3; i++) {
            apply(new Delete(ALICE, CacheCommand.ANY_VERSION));
            var next = granted();
            var returned = fails ? new ReturnFill(ALICE, running) : FillLeases.returnVoid(ALICE, running);
            desk.answer(leaderContext, new Request(null, 0, null, returned));
            running = next;
        }

        assertThat(ask()).isInstanceOf(fails ? FillGranted.class : FillPending.class);
    }

    @Test
    void leaseIsUnknownInAnotherTerm() {
        var lease = granted();
        term = 2;

        assertThat(fill(lease)).isEqualTo(VOID);
        assertThat(granted().term()).isEqualTo(2);
    }

    @Test
    void changeToTheKeyEndsTheLease() {
        granted();
        apply(new Delete(ALICE, CacheCommand.ANY_VERSION));

        assertThat(granted().basis()).isEqualTo(sequence);
    }

    @Test
    void clientWithAnOutdatedVersionMustReadAgain() {
        apply(write(null));

        assertThat(ask()).isEqualTo(new FillPending(1));
    }

    @Test
    void writesWithoutALeaseAreNotChecked() {
        assertThat(fill(null)).isNull();
    }
}
