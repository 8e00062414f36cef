package io.holdfast.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class ContextSwitchesTest {

    @Test
    void voluntaryAndInvoluntarySwitchesAreCounted() {
        var status = "Pid:\t9\nvoluntary_ctxt_switches:\t30\nnonvoluntary_ctxt_switches:\t4\n";

        assertThat(ContextSwitches.count(status)).isEqualTo(34);
    }

    @Test
    void exitedThreadDoesNotReduceTheCount() {
        var before = new ContextSwitches(Map.of("stays", 10L, "ends", 900L));

        assertThat(new ContextSwitches(Map.of("stays", 15L, "new", 2L)).since(before))
                .isEqualTo(7);
        assertThat(new ContextSwitches(Map.of()).since(before)).isNaN();
    }
}
