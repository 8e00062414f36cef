package io.holdfast.startup;

import io.holdfast.cluster.SettingErrors;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.ExitCodeGenerator;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Acts on the {@link PropertyCheck} and the {@link BootSettingCheck} before anything starts, and installs the {@link
 * FilePathEditor}.
 */
final class PropertyCheckInitializer implements ApplicationContextInitializer<ConfigurableApplicationContext> {

    private static final Logger LOG = LoggerFactory.getLogger(PropertyCheck.class);

    private static final class InvalidSettingException extends IllegalArgumentException implements ExitCodeGenerator {

        private static final long serialVersionUID = 1L;

        private InvalidSettingException(String message) {
            super(message);
        }

        @Override
        public int getExitCode() {
            return StartFailure.CONFIGURATION_REFUSED;
        }
    }

    @Override
    public void initialize(ConfigurableApplicationContext context) {
        context.getBeanFactory().registerCustomEditor(Path.class, FilePathEditor.class);
        var environment = context.getEnvironment();
        var findings = new PropertyCheck(KnownProperties.load()).check(environment);
        findings.warnings().forEach(warning -> LOG.warn("{}", warning));
        var bootFindings = BootSettingCheck.check(environment);
        var errors = Stream.concat(findings.errors().stream(), bootFindings.errors().stream())
                .toList();
        if (!errors.isEmpty()) {
            throw new InvalidSettingException(String.join("; ", errors));
        }
        bootFindings.warnings().forEach(warning -> LOG.warn("{}", warning));
        context.getBeanFactory().registerSingleton("settingErrors", new SettingErrors(bootFindings.warnings()));
    }
}
