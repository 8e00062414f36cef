package io.holdfast.testcontainers;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.Content;
import io.holdfast.client.Holdfast;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.TestConfiguration;
import org.springframework.boot.testcontainers.service.connection.ServiceConnection;
import org.springframework.context.annotation.Bean;
import org.springframework.test.annotation.DirtiesContext;

/** Tests an application that is connected only through {@code @ServiceConnection}. */
@Tag("containers")
@EnabledIf("io.holdfast.testcontainers.ServerImage#isExpected")
@DirtiesContext
@SpringBootTest
class HoldfastContainerTest {

    @TestConfiguration(proxyBeanMethods = false)
    static class Cluster {

        @Bean
        @ServiceConnection
        HoldfastContainer holdfast() {
            return new HoldfastContainer("holdfast");
        }
    }

    @SpringBootApplication
    static class Application {}

    @Test
    void startedContainerServesLocksQueuesAndCaches(@Autowired Holdfast client) throws InterruptedException {
        var lock = client.locks().lock("demo");
        assertThat(lock.tryLock()).isTrue();
        lock.unlock();

        var jobs = client.queue("jobs");
        jobs.createIfMissing(Map.of());
        jobs.send(Content.text("hello"));
        assertThat(jobs.receive(1, Duration.ofSeconds(10)))
                .extracting(message -> message.body().text())
                .containsExactly("hello");

        var users = client.cache("users");
        users.createIfMissing(Map.of());
        users.put("alice", Content.text("Alice"));
        assertThat(users.get("alice").map(entry -> entry.value().text())).contains("Alice");
    }
}
