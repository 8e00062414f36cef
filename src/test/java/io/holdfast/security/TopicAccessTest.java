package io.holdfast.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.web.Http;
import io.holdfast.web.InMemoryCoordinationGroup;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.web.server.LocalServerPort;

@SecuredTest
class TopicAccessTest {

    private static final String QUEUE = "/api/v1/queues/subscribed.";
    private static final String PUBLISH = "/api/v1/topics/news/messages";

    private final Tenant admin;

    TopicAccessTest(@Autowired InMemoryCoordinationGroup consensus, @LocalServerPort int port) {
        consensus.lead();
        admin = Tenant.admin(new Http(port));
    }

    @Test
    void publishingAndSubscribingAreSeparateRights() {
        var settings = "{\"topic\":\"news\"}";
        var subscriber = admin.with("writer", "queue:subscribed.", "subscription:news");

        assertThat(admin.with("writer", "queue:subscribed.", "topic:news")
                        .put(QUEUE + "a", settings)
                        .status())
                .isEqualTo(403);
        assertThat(subscriber.put(QUEUE + "a", settings).status()).isEqualTo(201);
        assertThat(subscriber.post(PUBLISH, "1").status()).isEqualTo(403);
        assertThat(admin.with("writer", "topic:news").post(PUBLISH, "1").status())
                .isEqualTo(201);
    }

    @Test
    void otherWritersCannotChangeOrDeleteATemporaryQueue() {
        var owner = admin.with("writer");
        var other = admin.with("writer");
        var settings = "{\"session\":\"" + owner.session() + "\"}";
        assertThat(owner.put(QUEUE + "b", settings).status()).isEqualTo(201);

        assertThat(other.put(QUEUE + "b", settings).status()).isEqualTo(403);
        assertThat(other.delete(QUEUE + "b").status()).isEqualTo(403);
        assertThat(owner.delete(QUEUE + "b").status()).isEqualTo(200);
    }

    @Test
    void operatorLimitsTheTemporaryQueueOfAnotherPrincipal() {
        var owner = admin.with("writer");
        var session = "{\"session\":\"" + owner.session() + '"';
        owner.put(QUEUE + "c", session + "}");

        assertThat(admin.with("operator")
                        .put(QUEUE + "c", session + ",\"messagesMax\":5}")
                        .status())
                .isEqualTo(200);
        assertThat(owner.get(QUEUE + "c").string("messagesMax")).isEqualTo("5");
        assertThat(admin.put(QUEUE + "d", session + "}").status()).isEqualTo(403);
    }
}
