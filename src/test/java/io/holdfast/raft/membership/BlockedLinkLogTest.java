package io.holdfast.raft.membership;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.holdfast.raft.plan.LinkMatrix;
import io.holdfast.raft.plan.LinkMatrix.Link;
import io.holdfast.testing.LogCapture;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated
class BlockedLinkLogTest {

    private static final Set<String> ALL = Set.of("n1", "n2", "n3");
    private static final Link TO_N2 = new Link("n1", "n2");
    private static final Link TO_N3 = new Link("n1", "n3");

    @AutoClose
    private final LogCapture capture = new LogCapture("io.holdfast.story", Level.INFO);

    private final BlockedLinkLog log = new BlockedLinkLog();
    private long nowMillis;

    @Test
    void linkToALongRunningNodeGetsOneWarningAtOnce() {
        run(60, ALL);
        run(1, ALL, TO_N3);
        assertThat(capture.lines())
                .containsExactly(
                        "WARN links=BLOCKED between running nodes: [n1->n3]; allow these connections to the peer port");

        run(100, ALL, TO_N3);
        run(5, ALL);
        assertThat(states()).containsExactly("WARN links=BLOCKED", "INFO links=OPEN");
    }

    @Test
    void outdatedAddressOfARestartedNodeGetsNoWarning() {
        restartN3();
        run(35, ALL, TO_N3);
        run(100, ALL);

        assertThat(states()).containsExactly("INFO links=BLOCKED", "INFO links=OPEN");
    }

    @Test
    void linkToARestartedNodeGetsAWarningAfterAMinute() {
        restartN3();
        run(60, ALL, TO_N3);
        assertThat(states()).containsExactly("INFO links=BLOCKED");

        run(1, ALL, TO_N3);
        assertThat(states()).containsExactly("INFO links=BLOCKED", "WARN links=BLOCKED");
    }

    @Test
    void restartDoesNotHideALinkToAnotherNode() {
        restartN3();
        run(5, ALL, TO_N2, TO_N3);

        assertThat(states()).containsExactly("WARN links=BLOCKED");
    }

    private void restartN3() {
        run(100, ALL);
        run(10, Set.of("n1", "n2"));
    }

    private void run(int seconds, Set<String> nodes, Link... blocked) {
        for (int i = 0; i < seconds; i++) {
            nowMillis += 1_000;
            log.update(new LinkMatrix(nodes, Set.of(blocked)), nowMillis);
        }
    }

    private List<String> states() {
        return capture.lines().stream()
                .map(line -> line.replaceFirst("(links=\\w+).*", "$1"))
                .toList();
    }
}
