package io.holdfast.raft.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.diagnosis.FindingCode;
import io.holdfast.raft.peer.ServiceReport.Cpu;
import io.holdfast.raft.peer.ServiceReport.Load;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CpuSupplyTest {

    private final CpuSupply supply = new CpuSupply();

    @ParameterizedTest
    @CsvSource({
        "250, 10, false, NORMAL, false",
        "250, 150, true, SATURATED, false",
        "250, 40, true, CONSTRAINED, false",
        "250, 10, true, CONSTRAINED, true",
        "400, 10, false, CONSTRAINED, true"
    })
    void loadFollowsFromTheDelayAndTheCpuTime(long millis, int percent, boolean hasBacklog, Load load, boolean isLow) {
        var cpu = repeat(8, millis, percent, hasBacklog);

        assertThat(cpu.load()).isEqualTo(load);
        assertThat(CpuSupply.finding("n1", cpu).isPresent()).isEqualTo(isLow);
    }

    @Test
    void occasionalBacklogIsNoSaturation() {
        for (int round = 0; round < 100; round++) {
            assertThat(repeat(1, 250, 10, true)).isEqualTo(Cpu.UNKNOWN);
            repeat(4, 250, 10, false);
        }
    }

    @Test
    void singlePauseIsForgottenBeforeItsFindingIsDue() {
        repeat(1, 3_600_000, 0, false);
        assertThat(repeat(80, 250, 5, false).load()).isEqualTo(Load.CONSTRAINED);

        int remaining = (int) (FindingCode.CPU_LOW.delay().toMillis() / 250) - 80;
        assertThat(repeat(remaining, 250, 5, false)).isEqualTo(Cpu.UNKNOWN);
    }

    @Test
    void repeatedPausesAreReportedWithoutAGap() {
        for (int round = 0; round < 5; round++) {
            repeat(1, 4_000, 0, false);
            assertThat(CpuSupply.finding("n1", repeat(48, 250, 5, false))).isPresent();
        }
    }

    private Cpu repeat(int checks, long millis, int percent, boolean hasBacklog) {
        var cpu = Cpu.UNKNOWN;
        for (int check = 0; check < checks; check++) {
            cpu = supply.check(millis, millis * percent / 100, hasBacklog);
        }
        return cpu;
    }
}
