package io.holdfast.web.routing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.holdfast.core.Command;
import io.holdfast.core.FeatureBound;
import io.holdfast.core.Guard;
import io.holdfast.core.IdempotencyKey;
import io.holdfast.core.Request;
import io.holdfast.fence.FencePrimitive;
import io.holdfast.fence.FencingTokenTable;
import io.holdfast.session.SessionCommand;
import io.holdfast.session.SessionResult;
import io.holdfast.web.BufferedRequest;
import io.holdfast.web.ProblemException;
import io.holdfast.web.ProblemType;
import io.holdfast.web.RandomIds;
import io.holdfast.web.ReplicaDataGroups;
import io.holdfast.web.json.JsonInput;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;
import tools.jackson.databind.json.JsonMapper;

class GuardChecksTest {

    private static final Guard GUARD = new Guard("printer", 7);

    private final ReplicaDataGroups.InMemory group = new ReplicaDataGroups(1, List.of(FencePrimitive.FENCES)).group(0);
    private boolean isCurrent = true;
    private final GuardChecks checks = new GuardChecks(List.of(_ -> isCurrent));
    private final Command command = new SessionCommand.AdvanceSequence(0);

    private DataGroupMutation checked(String key) {
        var request = new BufferedRequest(
                new MockHttpServletRequest("POST", "/"), new byte[0], new IdempotencyKey("", key), GUARD);
        request.useFeatureLevel(FeatureBound.CURRENT);
        var json = new JsonInput(JsonMapper.shared());
        var mutation = new DataGroupMutation(
                request, new MockHttpServletResponse(), new RandomIds(), checks, json, InstantSource.system());
        mutation.check();
        return mutation;
    }

    /** Other nodes use the lock with the next token, and then so many locks that its mark is dropped. */
    private void overflowAfter(String lock) {
        for (int i = 0; i <= FencingTokenTable.LOCKS_MAX; i++) {
            var guard = new Guard(i == 0 ? lock : "order-" + i, GUARD.token() + 1 + i);
            group.submit(new Request(null, 0, null, guard, command, FeatureBound.CURRENT, 0));
        }
        group.forget();
    }

    @Test
    void longHeldLockCostsOneFurtherAttemptOnce() {
        overflowAfter("another");

        assertThat(checked("first").submit(group, "", command).result()).isInstanceOf(SessionResult.Advanced.class);
        assertThat(checked("second").submit(group, "", command).result()).isInstanceOf(SessionResult.Advanced.class);
        assertThat(group.appended()).hasSize(3);
    }

    @Test
    void delayedRequestFailsAfterItsSuccessorWasDropped() {
        var delayed = checked("delayed");
        isCurrent = false;
        overflowAfter(GUARD.lock());

        assertThatExceptionOfType(ProblemException.class)
                .isThrownBy(() -> delayed.submit(group, "", command))
                .matches(e -> e.problem().type().equals(ProblemType.GUARD_FAILED));
    }
}
