package io.holdfast.spring;

import io.holdfast.client.QueueSettings;
import io.holdfast.client.Rate;
import java.time.Duration;
import java.util.List;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.Assert;
import org.springframework.util.unit.DataSize;

/** An element of {@code holdfast.client.queues}. A null setting stands for the server's default. */
record QueueProperties(
        String name,
        String shards,
        Duration visibility,
        Integer failuresMax,
        Integer attemptsMax,
        Duration backoff,
        Duration backoffMax,
        Duration ttl,
        QueueSettings.OnExpiry onExpiry,
        Duration deduplication,
        QueueSettings.DeduplicationMode deduplicationMode,
        Long messagesMax,
        DataSize bytesMax,
        Integer inFlightMax,
        QueueSettings.OnFailure onFailure,
        Duration keepDead,
        String topic,
        List<String> match,
        QueueSettings.WhenFull whenFull,
        Integer groupConcurrency,
        Long groupMessagesMax,
        RateProperties rate,
        RateProperties groupRate) {

    record RateProperties(int count, @DefaultValue("1s") Duration per, int burst) {

        Rate toRate() {
            return new Rate(count, per, burst);
        }
    }

    QueueProperties {
        Assert.hasText(name, "each element of holdfast.client.queues must have a name");
        Assert.isTrue(shards == null || shards.matches("auto|\\d{1,9}"), "shards must be a number or 'auto'");
    }

    QueueDeclaration toDeclaration() {
        var settings = QueueSettings.defaults();
        if (shards != null) {
            settings = shards.equals("auto") ? settings.autoShards() : settings.shards(Integer.parseInt(shards));
        }
        settings = visibility == null ? settings : settings.visibility(visibility);
        settings = failuresMax == null ? settings : settings.failuresMax(failuresMax);
        settings = attemptsMax == null ? settings : settings.attemptsMax(attemptsMax);
        settings = backoff == null ? settings : settings.backoff(backoff);
        settings = backoffMax == null ? settings : settings.backoffMax(backoffMax);
        if (ttl != null) {
            settings = ttl.isZero() ? settings.neverExpires() : settings.ttl(ttl);
        }
        settings = onExpiry == null ? settings : settings.onExpiry(onExpiry);
        settings = deduplication == null ? settings : settings.deduplication(deduplication);
        settings = deduplicationMode == null ? settings : settings.deduplicationMode(deduplicationMode);
        settings = messagesMax == null ? settings : settings.messagesMax(messagesMax);
        settings = bytesMax == null ? settings : settings.bytesMax(bytesMax.toBytes());
        settings = inFlightMax == null ? settings : settings.inFlightMax(inFlightMax);
        settings = onFailure == null ? settings : settings.onFailure(onFailure);
        settings = keepDead == null ? settings : settings.keepDead(keepDead);
        settings = topic == null ? settings : settings.topic(topic);
        settings = match == null ? settings : settings.match(match.toArray(String[]::new));
        settings = whenFull == null ? settings : settings.whenFull(whenFull);
        settings = groupConcurrency == null ? settings : settings.groupConcurrency(groupConcurrency);
        settings = groupMessagesMax == null ? settings : settings.groupMessagesMax(groupMessagesMax);
        settings = rate == null ? settings : settings.rate(rate.toRate());
        settings = groupRate == null ? settings : settings.groupRate(groupRate.toRate());
        return new QueueDeclaration(name, settings);
    }
}
