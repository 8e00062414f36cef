package io.holdfast.queue.catalog;

import static io.holdfast.queue.catalog.QueueCatalogCommand.ANY_VERSION;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.holdfast.core.Command;
import io.holdfast.core.Quota;
import io.holdfast.core.SessionId;
import io.holdfast.core.Stamp;
import io.holdfast.queue.QueueName;
import io.holdfast.queue.QueueSettings;
import io.holdfast.queue.catalog.QueueCatalogCommand.Define;
import io.holdfast.queue.catalog.QueueCatalogCommand.Delete;
import io.holdfast.queue.catalog.QueueCatalogResult.Defined;
import io.holdfast.queue.catalog.QueueCatalogResult.Reason;
import io.holdfast.queue.catalog.QueueCatalogResult.Refused;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;

class QueueCatalogLimitsTest {

    private static final QueueName JOBS = new QueueName("jobs");

    private final QueueCatalogMachine machine = new QueueCatalogMachine();
    private long sequence;

    private QueueCatalogResult ask(QueueCatalogCommand command) {
        return machine.apply(new Stamp(++sequence, 0), command).result();
    }

    private static Define define(QueueName queue) {
        return new Define(queue, QueueSettings.DEFAULT, ANY_VERSION);
    }

    @Test
    void theNumberOfQueuesIsLimited() {
        for (int i = 0; i < QueueCatalogMachine.QUEUES_MAX; i++) {
            ask(define(new QueueName("q" + i)));
        }

        assertThat(ask(define(JOBS))).isEqualTo(new Refused(Reason.QUEUES_MAX));
        assertThat(ask(define(new QueueName("q0")))).isInstanceOf(Defined.class);
        ask(new Delete(new QueueName("q1"), ANY_VERSION));
        assertThat(ask(define(JOBS))).isInstanceOf(Defined.class);
    }

    @Test
    void invalidVersionConditionsAreRejected() {
        assertThatCode(() -> new Delete(JOBS, ANY_VERSION)).doesNotThrowAnyException();
        assertThatIllegalArgumentException().isThrownBy(() -> new Delete(JOBS, -2));
        assertThatIllegalArgumentException().isThrownBy(() -> new Define(JOBS, QueueSettings.DEFAULT, -2));
    }

    @Test
    void catalogUsesNoSessionsOrDeadlines() {
        ask(define(JOBS));

        assertThat(machine.nextDeadline()).isEmpty();
        assertThat(machine.uses(new SessionId(0, 1))).isFalse();
        assertThat(machine.sessionEnded(Stamp.ZERO, new SessionId(0, 1))).isEmpty();
        assertThat(machine.timePassed(Stamp.ZERO)).isEmpty();
    }

    @Test
    void principalAtItsQuotaStopsNoOtherAndCanStillChangeItsQueues() {
        var machine = new QueueCatalogMachine();
        BiFunction<String, String, QueueCatalogResult> define = (principal, queue) -> machine.apply(
                        new Stamp(1, 0),
                        new Define(
                                new QueueName(queue),
                                QueueSettings.DEFAULT,
                                Command.ANY_VERSION,
                                new Quota(principal, 1)))
                .result();
        assertThat(define.apply("a", "a1")).isInstanceOf(QueueCatalogResult.Defined.class);

        assertThat(define.apply("a", "a2")).isEqualTo(new QueueCatalogResult.Refused(QueueCatalogResult.Reason.QUOTA));
        assertThat(define.apply("a", "a1")).isInstanceOf(QueueCatalogResult.Defined.class);
        assertThat(define.apply("b", "b1")).isInstanceOf(QueueCatalogResult.Defined.class);
        assertThat(machine.growsBy(new Define(new QueueName("a1"), QueueSettings.DEFAULT, Command.ANY_VERSION)))
                .isFalse();
        assertThat(machine.growsBy(new Define(new QueueName("a2"), QueueSettings.DEFAULT, Command.ANY_VERSION)))
                .isTrue();
    }
}
