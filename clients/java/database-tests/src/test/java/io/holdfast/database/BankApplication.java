package io.holdfast.database;

import java.io.IOException;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.scheduling.annotation.EnableScheduling;

/** An application with JPA, cached methods and an outbox. */
@SpringBootApplication(proxyBeanMethods = false)
@EnableCaching
@EnableScheduling
class BankApplication {

    /** Runs until standard input ends, so that it does not outlive the test. */
    public static void main(String[] arguments) throws IOException {
        try (var context = SpringApplication.run(BankApplication.class, arguments)) {
            System.in.readAllBytes();
        }
    }
}
