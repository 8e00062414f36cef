package io.holdfast.web.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.cluster.FeatureLevel;
import io.holdfast.cluster.NoLeaderException;
import io.holdfast.core.FeatureBound;
import io.holdfast.web.routing.CoordinationMutation;
import io.holdfast.web.routing.DataGroupMutation;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;
import org.springframework.web.method.HandlerMethod;

class FeatureLevelCheckTest {

    interface Operations {
        void call(String name);

        void call(CoordinationMutation mutation);

        void call(DataGroupMutation mutation);
    }

    private int pendingPolls = 5;

    private final FeatureLevel level = new FeatureLevel() {
        @Override
        public int agreed() {
            return pendingPolls > 0 ? FeatureBound.RELEASED : FeatureBound.CURRENT;
        }

        @Override
        public boolean isPending() {
            return --pendingPolls > 0;
        }
    };

    @ParameterizedTest
    @ValueSource(classes = {CoordinationMutation.class, DataGroupMutation.class})
    void changeWaitsForTheLevel(Class<?> mutation) throws Exception {
        assertThat(admits(mutation, true)).isTrue();
        assertThat(level.agreed()).isEqualTo(FeatureBound.CURRENT);
    }

    @Test
    void withoutALeaderOnlyChangesAreRejected() throws Exception {
        assertThat(admits(String.class, false)).isTrue();
        assertThatThrownBy(() -> admits(DataGroupMutation.class, false)).isInstanceOf(NoLeaderException.class);
    }

    private boolean admits(Class<?> parameter, boolean hasLeader) throws Exception {
        var operation = new HandlerMethod(this, Operations.class.getMethod("call", parameter));
        return new FeatureLevelCheck(level, () -> hasLeader)
                .preHandle(new MockHttpServletRequest(), new MockHttpServletResponse(), operation);
    }
}
