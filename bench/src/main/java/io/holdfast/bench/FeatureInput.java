package io.holdfast.bench;

import io.holdfast.client.CacheSettings;
import io.holdfast.client.Content;
import io.holdfast.client.EntryOptions;
import io.holdfast.client.Holdfast;
import io.holdfast.client.Message;
import io.holdfast.client.QueueSettings;
import io.holdfast.client.ScheduleSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The values of the features, and the resources that all interfaces share. */
final class FeatureInput {

    /** The key of the features that use a single entry. */
    static final String KEY = "key";

    /** The cache that copied hits and copied writes share. */
    static final String COPIED_CACHE = "copied";

    /** Every value is the beginning of this real text. */
    private static final String TEXT = read(Path.of("docs/openapi.json"));

    /** A value in a batch. */
    static final String ITEM = text(100);

    /** The value of a feature whose size is not in bytes. */
    static final String ENTRY = text(1_000);

    private static final int PERMITS = 5;

    private FeatureInput() {}

    static String text(int length) {
        return TEXT.substring(0, length);
    }

    static List<String> keys(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(number -> prefix + number).toList();
    }

    static Map<String, Content> items(String prefix, int count) {
        return keys(prefix, count).stream().collect(Collectors.toMap(key -> key, _ -> Content.text(ITEM)));
    }

    /** Creates what the feature needs in Holdfast. Group members last as long as the client. */
    static void create(Feature feature, int size, Holdfast holdfast) throws IOException, InterruptedException {
        var name = feature.resource(size);
        var cache = holdfast.cache(name);
        switch (feature) {
            case LOCK, CONTENDED, ELECTION, MESSAGE, MESSAGES -> {}
            case SEMAPHORE -> holdfast.semaphore(name).define(PERMITS);
            case MEMBERS -> Workers.run(size, number -> holdfast.group(name).join("member-" + number, ITEM));
            case TOPIC ->
                Workers.run(
                        size, number -> holdfast.topic(name).subscribe(name + "." + number, QueueSettings.defaults()));
            case SCHEDULES -> {
                var queue = holdfast.queue(name);
                var message = Message.of(Content.text(ITEM));
                queue.createIfMissing(QueueSettings.defaults());
                Workers.run(
                        size,
                        number -> queue.schedule(
                                "report-" + number, ScheduleSettings.cron(number % 60 + " 2 1 * *"), message));
            }
            case HIT -> {
                cache.createIfMissing(CacheSettings.defaults());
                cache.put(KEY, Content.text(text(size)));
            }
            case READ_MANY -> {
                cache.createIfMissing(CacheSettings.defaults());
                cache.putAll(items("", size), EntryOptions.defaults());
            }
            case COPIED_HIT, COPIED_WRITE ->
                holdfast.cache(COPIED_CACHE)
                        .createIfMissing(CacheSettings.defaults().clientCopies(true));
            case WRITE, COUNTER, WRITE_MANY, CLEAR, LOAD -> cache.createIfMissing(CacheSettings.defaults());
        }
    }

    /** Creates the subscriptions of a topic in RabbitMQ. */
    static void subscribe(int size, Endpoint rabbitMq) throws IOException {
        var topic = Feature.TOPIC.resource(size);
        try (var driver = new RabbitMqDriver(new Driver.Settings(List.of(rabbitMq), 0))) {
            for (var queue : keys(topic + ".", size)) {
                driver.queue(queue, 1).subscribe(topic);
            }
        }
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
