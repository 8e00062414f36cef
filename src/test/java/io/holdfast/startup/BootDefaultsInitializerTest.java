package io.holdfast.startup;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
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
}
