package io.holdfast.spring;

import io.holdfast.client.ClusterUnavailableException;
import io.holdfast.client.Holdfast;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.MessageQueue;
import io.holdfast.client.OutcomeUnknownException;
import io.holdfast.client.QueueSettings;
import io.holdfast.client.Topic;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.util.Assert;
import org.springframework.util.function.SingletonSupplier;

/** Resolves the application's queue names, and creates each declared queue before its first use. */
final class QueueResolver {

    private static final Logger LOG = LoggerFactory.getLogger(QueueResolver.class);

    private final Supplier<Holdfast> client;
    private final String prefix;

    /** The declared queues not yet known to exist. Lazy, because a declaring bean may itself inject the template. */
    private final Supplier<Map<String, QueueSettings>> pending;

    QueueResolver(
            Supplier<Holdfast> client, HoldfastClientProperties properties, ObjectProvider<QueueDeclaration> beans) {
        this.client = SingletonSupplier.of(client);
        prefix = properties.queuePrefix();
        pending = SingletonSupplier.of(() -> byName(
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
        var declared = pending.get().getOrDefault(prefix + queue, QueueSettings.defaults());
        var settings = patterns.length == 0
                ? declared.topic(topic)
                : declared.topic(topic).match(patterns);
        Assert.isTrue(
                declared.topic().isEmpty() || declared.equals(settings),
                "its queue is also declared with another topic or other patterns; remove one declaration");
        pending.get().put(prefix + queue, settings);
    }

    /** Returns the topic for a name without prefix. Sends no request. */
    Topic topic(String name) {
        Assert.hasText(name, "the topic name must not be empty");
        return client.get().topic(prefix + name);
    }

    /** Returns the topic for a name without prefix, after creating its declared subscriptions if necessary. */
    Topic openTopic(String name) {
        var topic = topic(name);
        pending.get().forEach((queue, settings) -> {
            if (settings.topic().filter(name::equals).isPresent()) {
                createIfDeclared(client.get().queue(queue));
            }
        });
        return topic;
    }

    /** Creates all declared queues, unless the cluster is unavailable. */
    void createDeclared() {
        var names = pending.get().keySet();
        for (var name : names) {
            try {
                createIfDeclared(client.get().queue(name));
            } catch (ClusterUnavailableException | OutcomeUnknownException e) {
                LOG.warn(
                        "The cluster is unavailable; queues {} will be created on first use: {}",
                        names,
                        e.getMessage());
                return;
            } catch (HoldfastException e) {
                throw new IllegalStateException("cannot create the declared queue " + name + ": " + e.getMessage(), e);
            }
        }
    }

    /** Returns the queue for a name without prefix. Sends no request. */
    MessageQueue resolve(String name) {
        Assert.hasText(name, "the queue name must not be empty");
        return client.get().queue(prefix + name);
    }

    /** Returns the queue for a name without prefix, after creating it if necessary. */
    MessageQueue open(String name) {
        var queue = resolve(name);
        createIfDeclared(queue);
        return queue;
    }

    /** Creates the queue if it is declared and not yet known to exist. Creation is idempotent, so threads may race. */
    void createIfDeclared(MessageQueue queue) {
        var settings = pending.get().get(queue.name());
        if (settings != null) {
            settings.topic()
                    .map(this::topic)
                    .ifPresentOrElse(
                            topic -> topic.subscribe(queue.name(), settings.topic(topic.name())),
                            () -> queue.createIfMissing(settings));
            pending.get().remove(queue.name());
        }
    }
}
