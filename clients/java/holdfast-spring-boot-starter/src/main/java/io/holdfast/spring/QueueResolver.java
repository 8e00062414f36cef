package io.holdfast.spring;

import io.holdfast.client.Holdfast;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.MessageQueue;
import io.holdfast.client.QueueSettings;
import io.holdfast.client.Topic;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.util.Assert;
import org.springframework.util.function.SingletonSupplier;

/** Resolves the application's queue names, and creates each declared queue before its first use or after its deletion. */
final class QueueResolver {

    private static final Logger LOG = LoggerFactory.getLogger(QueueResolver.class);

    private final Supplier<Holdfast> client;
    private final String prefix;

    /** The declared queues. Lazy, because a declaring bean may itself inject the template. */
    private final Supplier<Map<String, QueueSettings>> declared;

    /** The declared queues that are known to exist. */
    private final Set<String> existing = ConcurrentHashMap.newKeySet();

    /** The declared schedules, by queue and name. */
    private final Map<String, Map<String, ScheduleDeclaration>> schedules = new ConcurrentHashMap<>();

    /** The queues whose declared schedules are known to exist. */
    private final Set<String> scheduled = ConcurrentHashMap.newKeySet();

    QueueResolver(
            Supplier<Holdfast> client, HoldfastClientProperties properties, ObjectProvider<QueueDeclaration> beans) {
        this.client = SingletonSupplier.of(client);
        prefix = properties.queuePrefix();
        declared = SingletonSupplier.of(() -> byName(
                Stream.concat(properties.queues().stream().map(QueueProperties::toDeclaration), beans.stream())));
    }

    private Map<String, QueueSettings> byName(Stream<QueueDeclaration> declarations) {
        var settings = new ConcurrentHashMap<String, QueueSettings>();
        declarations.forEach(queue -> {
            var previous = settings.put(prefix + queue.name(), queue.settings());
            if (previous != null && !previous.equals(queue.settings())) {
                throw new IllegalStateException(
                        "queue " + queue.name() + " is declared twice with different settings; remove one declaration");
            }
        });
        return settings;
    }

    /** Declares a listener's queue as a subscription, keeping its other declared settings. */
    void declareSubscription(String queue, String topic, String[] patterns) {
        var previous = declared.get().getOrDefault(prefix + queue, QueueSettings.defaults());
        var settings = patterns.length == 0
                ? previous.topic(topic)
                : previous.topic(topic).match(patterns);
        Assert.isTrue(
                previous.topic().isEmpty() || previous.equals(settings),
                "its queue is also declared with another topic or other patterns; remove one declaration");
        declared.get().put(prefix + queue, settings);
        existing.remove(prefix + queue);
    }

    void declareSchedule(String queue, ScheduleDeclaration schedule) {
        var previous = schedules
                .computeIfAbsent(prefix + queue, name -> new ConcurrentHashMap<>())
                .put(schedule.name(), schedule);
        Assert.isTrue(
                previous == null || previous.hasSameDefinitionAs(schedule),
                "the schedule " + schedule.name() + " is declared twice with different settings; rename one of them");
    }

    /** Returns the topic for a name without prefix. Sends no request. */
    Topic topic(String name) {
        Assert.hasText(name, "the topic name must not be empty");
        return client.get().topic(prefix + name);
    }

    /** Returns the topic for a name without prefix, after creating its declared subscriptions if necessary. */
    Topic openTopic(String name) {
        var topic = topic(name);
        subscriptions(name).forEach(this::createIfDeclared);
        return topic;
    }

    private List<String> subscriptions(String topic) {
        return declared.get().entrySet().stream()
                .filter(queue -> queue.getValue().topic().filter(topic::equals).isPresent())
                .map(Map.Entry::getKey)
                .toList();
    }

    boolean uses(Holdfast candidate) {
        return client.get().equals(candidate);
    }

    Duration requestLimit() {
        return client.get().requestLimit();
    }

    /** Creates all declared queues and schedules, unless the cluster is unavailable. */
    void createDeclared(StartupDeadline deadline) {
        for (var name : declared.get().keySet()) {
            try {
                deadline.attempt(() -> createIfDeclared(name));
            } catch (HoldfastException e) {
                throw new IllegalStateException("cannot create the declared queue " + name + ": " + e.getMessage(), e);
            }
        }
        for (var name : schedules.keySet()) {
            try {
                deadline.attempt(() -> defineSchedules(name));
            } catch (HoldfastException e) {
                throw new IllegalStateException(
                        "cannot define a schedule of the queue " + name + ": " + e.getMessage(), e);
            }
        }
    }

    /** Returns the queue for a name without prefix. Sends no request. */
    MessageQueue resolve(String name) {
        Assert.hasText(name, "the queue name must not be empty");
        return client.get().queue(prefix + name);
    }

    /** Sends to the queue with the given name without prefix. */
    <T> T send(String name, Function<MessageQueue, T> request) {
        var queue = resolve(name);
        return withQueues(List.of(queue.name()), () -> request.apply(queue));
    }

    /** Publishes to the topic with the given name without prefix. */
    <T> T publish(String name, Function<Topic, T> request) {
        var topic = topic(name);
        return withQueues(subscriptions(name), () -> request.apply(topic));
    }

    private <T> T withQueues(List<String> queues, Supplier<T> request) {
        queues.forEach(this::createIfDeclared);
        try {
            return request.get();
        } catch (HoldfastException e) {
            if (!recreateIfDeleted(queues, e)) {
                throw e;
            }
            return request.get();
        }
    }

    /** Creates declared queues again if the failure shows that they are missing, and returns whether it did. */
    boolean recreateIfDeleted(List<String> queues, HoldfastException failure) {
        boolean isMissing =
                failure.code().equals("queue-unknown") || failure.code().equals("topic-unknown");
        if (isMissing) {
            queues.forEach(scheduled::remove);
        }
        if (!isMissing || queues.stream().noneMatch(declared.get()::containsKey)) {
            return false;
        }
        for (var queue : queues) {
            if (existing.remove(queue)) {
                LOG.warn("The declared queue {} was deleted with its messages; creating it again", queue);
            }
        }
        queues.forEach(this::createIfDeclared);
        return true;
    }

    /** Creates the queue if it is declared and not known to exist. Creation is idempotent, so threads may race. */
    void createIfDeclared(String queue) {
        if (declared.get().containsKey(queue) && !existing.contains(queue)) {
            create(queue);
        }
    }

    private void create(String queue) {
        var settings = declared.get().getOrDefault(queue, QueueSettings.defaults());
        settings.topic()
                .map(this::topic)
                .ifPresentOrElse(
                        topic -> topic.subscribe(queue, settings.topic(topic.name())),
                        () -> client.get().queue(queue).createIfMissing(settings));
        existing.add(queue);
    }

    /** Defines the declared schedules of a queue, unless they are known to exist. */
    void defineSchedules(String queue) {
        var byName = schedules.get(queue);
        if (byName != null && !scheduled.contains(queue)) {
            byName.values().forEach(schedule -> schedule.define(client.get().queue(queue), () -> create(queue)));
            scheduled.add(queue);
        }
    }
}
