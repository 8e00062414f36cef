package io.holdfast.startup;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.support.GenericApplicationContext;

class BootDefaultsInitializerTest {

    @ParameterizedTest
    @CsvSource({
        "holdfast.security.authentication=off, 127.0.0.1",
        "holdfast.security.authentication=required, all",
        "holdfast.security.trusted-network=true, all",
        "management.server.address=127.0.0.2, 127.0.0.2"
    })
    void onlyAnUnprotectedManagementPortInheritsTheServerAddress(String setting, String address) {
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
        "server.forward-headers-strategy=framework, framework",
        "server.tomcat.remoteip.internal-proxies=10.0.0.5/32, by platform"
    })
    void forwardedHeadersAreIgnoredUnlessAStrategyOrTheProxiesAreNamed(String setting, String strategy) {
        try (var context = new GenericApplicationContext()) {
            var environment = context.getEnvironment();
            TestPropertyValues.of(setting).applyTo(context);
            ConfigDataEnvironmentPostProcessor.applyTo(environment);

            new BootDefaultsInitializer().initialize(context);

            assertThat(environment.getProperty("server.forward-headers-strategy", "by platform"))
                    .isEqualTo(strategy);
        }
    }
}
