package io.holdfast.queue.web;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.queue.Subscription;
import io.holdfast.queue.TopicName;
import java.util.List;
import org.junit.jupiter.api.Test;

class SubscriptionWarningsTest {

    @Test
    void storedMistakeMayBeKeptButNoneMayBeAdded() {
        var stored = subscription("orders.>");

        assertThatCode(() -> SubscriptionWarnings.refuseNew(subscription("orders.>", "orders.#"), stored))
                .doesNotThrowAnyException();
        assertThatThrownBy(() -> SubscriptionWarnings.refuseNew(subscription("orders.>", "refunds.>"), stored))
                .hasMessageContaining("refunds.>");
    }

    private static Subscription subscription(String... patterns) {
        return new Subscription(new TopicName("sales.*"), List.of(patterns), Subscription.WhenFull.REJECT);
    }
}
