package io.holdfast.client;

/**
 * A topic that has subscriptions.
 *
 * @param subscriptions the number of all its subscriptions
 * @param temporary how many of them are temporary
 */
public record TopicSummary(String name, long subscriptions, long temporary) {

    static TopicSummary of(JsonObject topic) {
        return new TopicSummary(
                topic.requiredText("topic"), topic.number("subscriptions", 0), topic.number("temporary", 0));
    }
}
