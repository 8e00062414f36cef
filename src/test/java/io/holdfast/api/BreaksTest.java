package io.holdfast.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BreaksTest {

    private static final String ENTRY = "openapi: acquireLock: answer field token";
    private static final List<String> PLANTED = List.of("acquireLock: answer field token");
    private static final String CHANGELOG = """
            # Changelog

            ## Unreleased

            ### Before you upgrade

            * A grant has no `token`. Read `fence`
              instead.

            ### Fixed

            * Tokens increase.

            ## 1.0.0

            ### Before you upgrade

            * Stop all nodes.
            """;

    @Test
    void unlistedBreakFailsWithTheLineToAdd() {
        var breaks = Breaks.parse("step: Read `fence` instead\npython: acquireLock: answer field token");

        assertThat(breaks.mismatches("openapi: ", PLANTED))
                .singleElement()
                .asString()
                .contains("add them", "\n" + ENTRY + "\n");
    }

    @Test
    void breakThatIsListedWithItsStepPasses() {
        var breaks = Breaks.parse("# A comment\n\nstep: Read `fence` instead\n" + ENTRY);

        assertThat(breaks.mismatches("openapi: ", PLANTED)).isEmpty();
        assertThat(breaks.withoutStepIn(CHANGELOG)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "step: Read `term` instead", "step: Tokens increase", "step: Stop all nodes"})
    void breakWithoutAStepForTheNextUpgradeFails(String step) {
        assertThat(Breaks.parse(step + "\n" + ENTRY).withoutStepIn(CHANGELOG))
                .extracting(Breaks.Entry::line)
                .containsExactly(ENTRY);
    }

    @Test
    void entryWithoutADifferenceFails() {
        assertThat(Breaks.parse(ENTRY).mismatches("openapi: ", List.of()))
                .singleElement()
                .asString()
                .contains("remove them", "\n" + ENTRY + "\n");
    }

    @Test
    void entryOfAnUnknownApiIsRejected() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Breaks.parse("pyhton: export Topic"))
                .withMessageEndingWith("pyhton: export Topic");
    }
}
