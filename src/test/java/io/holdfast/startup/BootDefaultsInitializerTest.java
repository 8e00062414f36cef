package io.holdfast.startup;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.boot.web.server.autoconfigure.ConditionalOnForwardedHeaderStrategy;
import org.springframework.boot.web.server.autoconfigure.ForwardedHeaderStrategy;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.support.GenericApplicationContext;

class BootDefaultsInitializerTest {

    @ParameterizedTest
    @CsvSource({
        "holdfast.security.authentication=off, 127.0.0.1",
        "holdfast.security.authentication=required, 127.0.0.1",
        "holdfast.security.trusted-network=true, 127.0.0.1",
        "management.server.address=127.0.0.2, 127.0.0.2"
    })
    void managementPortInheritsTheServerAddress(String setting, String address) {
        try (var context = new GenericApplicationContext()) {
            TestPropertyValues.of("server.address=127.0.0.1", "management.server.port=9000", setting)
                    .applyTo(context);

            new BootDefaultsInitializer().initialize(context);

            assertThat(context.getEnvironment().getProperty("management.server.address", "all"))
                    .isEqualTo(address);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "server.port=8080, none",
        "server.request.header.forwarded.strategy=framework, framework",
        "server.forward-headers-strategy=framework, framework",
        "server.tomcat.remoteip.internal-proxies=10.0.0.5/32, by platform"
    })
    void forwardedHeadersAreIgnoredUnlessAStrategyOrTheProxiesAreNamed(String setting, String strategy) {
        try (var context = new AnnotationConfigApplicationContext()) {
            TestPropertyValues.of(setting).applyTo(context);
            ConfigDataEnvironmentPostProcessor.applyTo(context.getEnvironment());

            new BootDefaultsInitializer().initialize(context);
            context.register(Strategies.class);
            context.refresh();

            assertThat(context.getBeanProvider(String.class).getIfAvailable(() -> "by platform"))
                    .isEqualTo(strategy);
        }
    }

    /** Names the strategy that Spring Boot selects. */
    static class Strategies {

        @Bean
        @ConditionalOnForwardedHeaderStrategy(ForwardedHeaderStrategy.NONE)
        static String none() {
            return "none";
        }

        @Bean
        @ConditionalOnForwardedHeaderStrategy(ForwardedHeaderStrategy.FRAMEWORK)
        static String framework() {
            return "framework";
        }
    }
}
