package io.holdfast.queue.catalog;

import static io.holdfast.queue.SettingsVariant.settings;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.core.Command;
import io.holdfast.core.FeatureBound;
import io.holdfast.core.SessionId;
import io.holdfast.core.Stamp;
import io.holdfast.queue.QueueName;
import io.holdfast.queue.SettingsVariant;
import io.holdfast.queue.TopicName;
import io.holdfast.queue.catalog.QueueCatalogCommand.Define;
import io.holdfast.queue.catalog.QueueCatalogResult.Reason;
import io.holdfast.queue.catalog.QueueCatalogResult.Refused;
import io.holdfast.testing.Rows;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the catalog's indexes of sessions and topics. */
class TemporaryQueuesTest {

    private static final SessionId SESSION = new SessionId(1, 1);
    private static final TopicName TOPIC = new TopicName("t");

    private QueueCatalogMachine catalog = new QueueCatalogMachine();
    private long sequence;
    private int level = FeatureBound.TOPICS;

    private QueueCatalogResult define(String name, SettingsVariant variant) {
        return apply(new Define(new QueueName(name), variant.build(), Command.ANY_VERSION));
    }

    private QueueCatalogResult apply(QueueCatalogCommand command) {
        return catalog.apply(new Stamp(++sequence, 0), command, level).result();
    }

    private void reload() {
        var rows = new Rows();
        catalog.save(rows);
        catalog = new QueueCatalogMachine();
        catalog.load(rows.source(), 1);
    }

    @Test
    void limitsOfSessionsAndTopicsSurviveASnapshotAndEndWithTheSession() {
        IntStream.range(0, 100)
                .forEach(i -> define("q" + i, settings().topic("t").session(SESSION)));
        reload();

        assertThat(define("more", settings().topic("t"))).isEqualTo(new Refused(Reason.SUBSCRIPTIONS_MAX));
        assertThat(define("more", settings().session(SESSION))).isEqualTo(new Refused(Reason.SESSION_QUEUES_MAX));
        assertThat(catalog.sessionEnded(new Stamp(++sequence, 0), SESSION)).hasSize(100);
        assertThat(catalog.count()).isZero();
        assertThat(catalog.uses(SESSION)).isFalse();
        assertThat(catalog.subscriptions(TOPIC)).isEmpty();
    }

    @Test
    void endOfASessionSparesARecreatedQueue() {
        define("q", settings().topic("t").session(SESSION));
        catalog.apply(
                new Stamp(++sequence, 0), new QueueCatalogCommand.Delete(new QueueName("q"), Command.ANY_VERSION));
        define("q", settings().topic("t"));

        assertThat(catalog.sessionEnded(new Stamp(++sequence, 0), SESSION)).isEmpty();
        assertThat(catalog.subscriptions(TOPIC)).hasSize(1);
    }

    @Test
    void temporaryAndPermanentSubscriptionsHaveSeparateLimits() {
        level = FeatureBound.ISOLATION;
        IntStream.range(0, 1_000)
                .forEach(i -> define("t" + i, settings().topic("t").session(new SessionId(2, i))));
        IntStream.range(0, 100).forEach(i -> define("p" + i, settings().topic("t")));
        reload();

        assertThat(define("more", settings().topic("t"))).isEqualTo(new Refused(Reason.SUBSCRIPTIONS_MAX));
        assertThat(define("more", settings().topic("t").session(SESSION)))
                .isEqualTo(new Refused(Reason.TEMPORARY_SUBSCRIPTIONS_MAX));
        catalog.sessionEnded(new Stamp(++sequence, 0), new SessionId(2, 0));
        assertThat(catalog.topics("", null, 9))
                .containsExactly(new QueueCatalogMachine.TopicSummary(TOPIC, 1_099, 999));
    }

    @Test
    void snapshotKeepsTheNamesThatWereDeletedFromLevel7() {
        for (var name : List.of("before", "after")) {
            define(name, settings());
            apply(new QueueCatalogCommand.Delete(new QueueName(name), Command.ANY_VERSION));
            level = FeatureBound.ISOLATION;
        }
        reload();

        assertThat(catalog.mayHavePredecessor(new QueueName("before"))).isFalse();
        assertThat(catalog.mayHavePredecessor(new QueueName("after"))).isTrue();
    }

    @Test
    void amendmentNeverCreatesAQueue() {
        var settings = settings().session(SESSION).build();

        assertThat(apply(new QueueCatalogCommand.Amend(new QueueName("q"), settings, Command.ANY_VERSION)))
                .isEqualTo(new Refused(Reason.NO_QUEUE));
    }
}
