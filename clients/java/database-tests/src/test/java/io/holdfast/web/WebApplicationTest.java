package io.holdfast.web;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.ConfigurableApplicationContext;

/** Tests an application with Spring MVC, JPA, PostgreSQL and the defaults of Spring Boot. */
@Timeout(300)
@Isolated("applications that start concurrently would race to initialize logging")
class WebApplicationTest {

    @SpringBootApplication(proxyBeanMethods = false)
    static class Application {}

    private static TemporaryDatabase database;
    private static ConfigurableApplicationContext context;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        database = new TemporaryDatabase(directory);
        context = SpringApplication.run(
                Application.class,
                "--spring.config.name=web",
                "--spring.main.banner-mode=off",
                "--logging.level.root=warn",
                "--server.address=127.0.0.1",
                "--server.port=0",
                "--spring.datasource.url=" + database.url(),
                "--spring.jpa.hibernate.ddl-auto=create-only",
                "--holdfast.client.nodes=" + SharedNode.get().addresses()[0],
                "--holdfast.client.request-limit=1m",
                "--holdfast.client.listener.shutdown-timeout=1s",
                "--holdfast.client.queues[0].name=web-typed",
                "--holdfast.client.queues[1].name=web-charge",
                "--holdfast.client.queues[2].name=web-charged",
                "--holdfast.client.queues[3].name=web-quotes",
                "--holdfast.client.queues[4].name=web-slow",
                "--holdfast.client.queues[5].name=web-out",
                "--holdfast.client.queues[6].name=web-debit",
                "--holdfast.client.queues[6].failures-max=1",
                "--holdfast.client.queues[7].name=web-failing",
                "--holdfast.client.queues[7].failures-max=1",
                "--holdfast.client.session.ttl=1m");
    }

    @AfterAll
    static void stop() throws IOException {
        if (context != null) {
            context.close();
        }
        if (database != null) {
            database.close();
        }
    }

    @Nested
    class Locks extends WebLocksContract {

        Locks() {
            context.getAutowireCapableBeanFactory().autowireBean(this);
        }
    }

    @Nested
    class StaleState extends StaleStateContract {

        StaleState() {
            context.getAutowireCapableBeanFactory().autowireBean(this);
        }
    }

    @Nested
    class Messages extends WebMessagesContract {

        Messages() {
            context.getAutowireCapableBeanFactory().autowireBean(this);
        }
    }
}
