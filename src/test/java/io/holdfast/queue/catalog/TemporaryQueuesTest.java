package io.holdfast.queue.catalog;

import static io.holdfast.queue.SettingsVariant.settings;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.core.Command;
import io.holdfast.core.SessionId;
import io.holdfast.core.Stamp;
import io.holdfast.queue.QueueName;
import io.holdfast.queue.SettingsVariant;
import io.holdfast.queue.TopicName;
import io.holdfast.queue.catalog.QueueCatalogCommand.Define;
import io.holdfast.queue.catalog.QueueCatalogResult.Reason;
import io.holdfast.queue.catalog.QueueCatalogResult.Refused;
import io.holdfast.testing.Rows;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the catalog's indexes of sessions and topics. */
class TemporaryQueuesTest {

    private static final SessionId SESSION = new SessionId(1, 1);
    private static final TopicName TOPIC = new TopicName("t");

    private QueueCatalogMachine catalog = new QueueCatalogMachine();
    private long sequence;

    private QueueCatalogResult define(String name, SettingsVariant variant) {
        return catalog.apply(
                        new Stamp(++sequence, 0), new Define(new QueueName(name), variant.build(), Command.ANY_VERSION))
                .result();
    }

    @Test
    void limitsOfSessionsAndTopicsSurviveASnapshotAndEndWithTheSession() {
        IntStream.range(0, 100)
                .forEach(i -> define("q" + i, settings().topic("t").session(SESSION)));
        var rows = new Rows();
        catalog.save(rows);
        catalog = new QueueCatalogMachine();
        catalog.load(rows.source(), 1);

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
}
