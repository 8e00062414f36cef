package io.holdfast.queue;

import io.holdfast.core.FeatureBound;
import io.holdfast.core.NameSyntax;
import io.holdfast.core.ResourceName;

/** The name of a topic. A topic has no state of its own: it consists of the queues that subscribe to it. */
public record TopicName(String value) implements ResourceName<TopicName> {

    public TopicName {
        NameSyntax.check("a topic's name", value);
    }

    @Override
    public int featureLevel() {
        return FeatureBound.TOPICS;
    }

    @Override
    public String toString() {
        return value;
    }
}
