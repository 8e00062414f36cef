package io.holdfast.raft.group;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeStateTest {

    private static final List<NodeState> STATES = List.of(
            new NodeState.Starting(),
            new NodeState.Empty(),
            new NodeState.Outdated(List.of("coordination")),
            new NodeState.Joining(),
            new NodeState.Spare(),
            new NodeState.Member(),
            new NodeState.Removed(),
            new NodeState.Refused("reason"));

    @ParameterizedTest
    @CsvSource({
        "Starting, Empty Outdated Joining Removed Refused",
        "Empty,    Joining Refused",
        "Outdated, Empty Joining Refused",
        "Joining,  Spare Member Removed Refused",
        "Spare,    Joining Member Removed Refused",
        "Member,   Removed Refused",
        "Removed,  Refused",
        "Refused,  ''"
    })
    void stateHasExactlyTheDocumentedSuccessors(String name, String successors) {
        var state = STATES.stream()
                .filter(one -> nameOf(one).equals(name))
                .findFirst()
                .orElseThrow();

        assertThat(STATES.stream()
                        .filter(state::mayBecome)
                        .map(NodeStateTest::nameOf)
                        .collect(Collectors.joining(" ")))
                .isEqualTo(successors);
    }

    private static String nameOf(NodeState state) {
        return state.getClass().getSimpleName();
    }
}
