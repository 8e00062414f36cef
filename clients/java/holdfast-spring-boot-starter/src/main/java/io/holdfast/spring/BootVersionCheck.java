package io.holdfast.spring;

import org.slf4j.LoggerFactory;
import org.springframework.boot.SpringBootVersion;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;

/** Warns about an unsupported version of Spring Boot, before it can cause a less obvious failure. */
final class BootVersionCheck implements ApplicationContextInitializer<ConfigurableApplicationContext> {

    @Override
    public void initialize(ConfigurableApplicationContext context) {
        var version = SpringBootVersion.getVersion();
        if (version.matches("([23]|4\\.[01])\\..*")) {
            LoggerFactory.getLogger(BootVersionCheck.class)
                    .warn("Holdfast does not support Spring Boot {}; upgrade to 4.2 or later", version);
        }
    }
}
