package io.holdfast.linearizability;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.linearizability.QueueAudit.Delivery;
import io.holdfast.linearizability.QueueAudit.Times;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class QueueAuditTest {

    private static final long VISIBILITY = 1_000;

    private final QueueAudit audit = new QueueAudit();

    @Test
    void aCorrectQueuePasses() {
        sent("a1", "a", 1);
        sent("a2", "a", 2);
        audit.sending("b1", null, 1);

        received("a1", 1, 10, 20).settling(30);
        received("a1", 2, 40, 50).settling(60);
        ack(received("a2", 1, 70, 80), 90, 100);
        ack(received("b1", 1, 70, 85), 90, 100);

        assertThat(audit.findings()).isEmpty();
        assertThat(audit.duplicated()).isEqualTo(1);
        assertThat(audit.recovered()).isEqualTo(1);
        assertThat(audit.outstanding()).isEqualTo(1);
    }

    @Test
    void anAcceptedMessageThatIsNeverDeliveredIsLost() {
        sent("a1", "a", 1);

        assertThat(audit.findings()).containsExactly("lost: a1");
    }

    @Test
    void aDeadLetterIsNotLost() {
        sent("a1", "a", 1);
        audit.dead("a1");

        assertThat(audit.findings()).isEmpty();
        assertThat(audit.outstanding()).isZero();
    }

    @Test
    void aMessageThatWasNeverSentIsUnexpected() {
        audit.delivered("x", "0-1", "c1", 1, new Times(1, 2, VISIBILITY));

        assertThat(audit.findings()).singleElement().asString().contains("never sent");
    }

    @Test
    void aRefusedMessageMustNotBeDelivered() {
        audit.sending("a1", null, 1).refused();
        received("a1", 1, 10, 20);

        assertThat(audit.findings()).singleElement().asString().contains("refused");
    }

    @Test
    void anAckedMessageMustNotBeDeliveredAgain() {
        sent("a1", null, 1);
        ack(received("a1", 1, 10, 20), 30, 40);
        received("a1", 2, 50, 60);

        assertThat(audit.findings()).singleElement().asString().contains("after it was acked");
    }

    @Test
    void aReceiveThatBeganBeforeTheAckMayStillDeliverTheMessage() {
        sent("a1", null, 1);
        ack(received("a1", 1, 10, 20), 30, 40);
        received("a1", 2, 35, 60);

        assertThat(audit.findings()).isEmpty();
    }

    @Test
    void twoConsumersMustNotHoldTheSameMessage() {
        sent("a1", null, 1);
        received("a1", 1, 10, 20);
        received("a1", 2, 30, 40);

        assertThat(audit.findings()).singleElement().asString().contains("two consumers");
    }

    @Test
    void messageMayBeRedeliveredAfterItsVisibilityTimeout() {
        sent("a1", null, 1);
        received("a1", 1, 10, 20);
        received("a1", 2, 30, 1_011);

        assertThat(audit.findings()).isEmpty();
    }

    @Test
    void aResponseMayArriveAfterItsMessageWasRedelivered() {
        sent("a1", null, 1);
        received("a1", 2, 1_020, 1_030);
        received("a1", 1, 10, 1_040);

        assertThat(audit.findings()).isEmpty();
    }

    @Test
    void twoConsumersMustNotHoldTheSameGroup() {
        sent("a1", "a", 1);
        sent("a2", "a", 2);
        received("a1", 1, 10, 20);
        received("a2", 1, 30, 40);

        assertThat(audit.findings()).singleElement().asString().contains("two consumers");
    }

    @Test
    void aBatchOfOneGroupBelongsToOneConsumer() {
        sent("a1", "a", 1);
        sent("a2", "a", 2);
        received("a1", 1, 10, 20);
        received("a2", 1, 10, 20);

        assertThat(audit.findings()).isEmpty();
    }

    @Test
    void groupMustBeDeliveredInOrder() {
        sent("a1", "a", 1);
        sent("a2", "a", 2);
        ack(received("a2", 1, 10, 20), 30, 40);
        ack(received("a1", 1, 50, 60), 70, 80);

        assertThat(audit.findings()).singleElement().asString().contains("out of order");
    }

    @Test
    void sameMessageWithTwoIdsIsADuplicateEnqueue() {
        sent("a1", null, 1);
        ack(received("a1", 1, 10, 20), 30, 1_040);
        audit.delivered("a1", "0-other", "c", 2, new Times(1_035, 1_039, VISIBILITY));

        assertThat(audit.findings()).singleElement().asString().contains("more than once");
    }

    @Test
    void redeliveryMustBeMarkedAsSuch() {
        sent("a1", null, 1);
        received("a1", 1, 10, 20).settling(25);
        received("a1", 1, 30, 40);

        assertThat(audit.findings()).singleElement().asString().contains("not marked as a redelivery");
    }

    private void sent(String content, @Nullable String group, int order) {
        audit.sending(content, group, order).acknowledged();
    }

    private Delivery received(String content, int attempt, long asked, long told) {
        return Objects.requireNonNull(
                audit.delivered(content, "0-" + content, "c", attempt, new Times(asked, told, VISIBILITY)));
    }

    private static void ack(Delivery delivery, long settling, long acked) {
        delivery.settling(settling);
        delivery.acked(acked);
    }

    @Test
    void reportsAPublicationThatReachedOnlySomeQueues() {
        var publications = new QueueAudit();
        publications.allOrNone(List.of(publications.sending("a/1", null, 0), publications.sending("b/1", null, 0)));
        assertThat(publications.findings()).isEmpty();

        publications.delivered("a/1", "0-1", "consumer", 1, new QueueAudit.Times(0, 1, 10));

        assertThat(publications.findings()).containsExactly("lost: b/1");
    }
}
