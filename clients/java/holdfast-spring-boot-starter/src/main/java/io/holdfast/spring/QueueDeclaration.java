package io.holdfast.spring;

import io.holdfast.client.QueueSettings;
import java.util.Objects;
import org.springframework.util.Assert;

/**
 * Declares a queue. For each bean of this type, the queue is created at startup if it does not exist. An existing queue
 * is treated as by {@link io.holdfast.client.MessageQueue#createIfMissing(QueueSettings)}; a conflict fails the startup.
 *
 * @param name the queue name, without {@code holdfast.client.queue-prefix}
 * @param settings the settings with which the queue is created
 */
public record QueueDeclaration(String name, QueueSettings settings) {

    public QueueDeclaration {
        Assert.hasText(name, "the queue name must not be empty");
        Objects.requireNonNull(settings, "settings must not be null");
    }
}
