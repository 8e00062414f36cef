package io.holdfast.queue;

import io.holdfast.core.SessionId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Derives queue settings with a topic, a session or limits from other settings. */
public final class SettingsVariant {

    private @Nullable Subscription subscription;
    private @Nullable SessionId session;
    private int concurrency;
    private @Nullable DeliveryRate rate;
    private @Nullable DeliveryRate groupRate;
    private long groupMessagesMax;

    public static SettingsVariant settings() {
        return new SettingsVariant();
    }

    public SettingsVariant topic(String topic) {
        return topic(topic, Subscription.WhenFull.REJECT, "#");
    }

    public SettingsVariant topic(String topic, Subscription.WhenFull whenFull, String... match) {
        subscription = new Subscription(new TopicName(topic), List.of(match), whenFull);
        return this;
    }

    public SettingsVariant session(SessionId owner) {
        session = owner;
        return this;
    }

    public SettingsVariant concurrency(int limit) {
        concurrency = limit;
        return this;
    }

    public SettingsVariant rate(@Nullable DeliveryRate limit) {
        rate = limit;
        return this;
    }

    public SettingsVariant groupRate(@Nullable DeliveryRate limit) {
        groupRate = limit;
        return this;
    }

    public SettingsVariant groupMessagesMax(long limit) {
        groupMessagesMax = limit;
        return this;
    }

    public QueueSettings build() {
        return of(QueueSettings.DEFAULT);
    }

    public QueueSettings of(QueueSettings base) {
        return new QueueSettings(
                subscription == null && rate == null ? base.shards() : 1,
                base.visibilityMillis(),
                base.failuresMax(),
                base.attemptsMax(),
                base.backoffMillis(),
                base.backoffMillisMax(),
                base.ttlMillis(),
                base.expiry(),
                base.deduplicationMillis(),
                base.messagesMax(),
                base.bytesMax(),
                base.inFlightMax(),
                concurrency == 0 ? base.onFailure() : QueueSettings.OnFailure.SKIP,
                base.deadMillis(),
                base.deduplicationMode(),
                subscription,
                session,
                concurrency,
                rate,
                groupRate,
                groupMessagesMax);
    }
}
