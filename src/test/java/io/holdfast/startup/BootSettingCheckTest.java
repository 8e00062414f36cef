package io.holdfast.startup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.cluster.SettingErrors;
import io.holdfast.cluster.SurveyFindings;
import io.holdfast.diagnosis.Finding;
import io.holdfast.diagnosis.FindingCode;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.ConfigDataApplicationContextInitializer;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.boot.test.util.TestPropertyValues.Type;
import org.springframework.context.support.GenericApplicationContext;

class BootSettingCheckTest {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "spring.threads.virtual.enabled=false",
                "server.shutdown=immediate",
                "spring.mvc.servlet.path=/x",
                "spring.servlet.multipart.enabled=true",
                "spring.jackson.property-naming-strategy=SNAKE_CASE",
                "spring.jackson.default-property-inclusion=non_empty",
                "management.server.port=-1",
                "management.endpoints.access.default=none",
                "management.endpoints.web.exposure.include=info,prometheus",
                "management.endpoint.health.group.readiness.include=ping",
                "springdoc.use-fqn=true"
            })
    void harmfulSettingIsReportedWithoutPreventingTheStart(String setting) {
        assertThat(errors(Type.MAP, setting))
                .singleElement()
                .asString()
                .contains(setting)
                .endsWith("; remove it");
        assertThat(errors(
                        Type.SYSTEM_ENVIRONMENT,
                        setting.toUpperCase(Locale.ROOT).replaceAll("[.-](?=.*=)", "_")))
                .hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "server.tomcat.uri-encoding=ISO-8859-1",
                "spring.mvc.formcontent.filter.enabled=true",
                "spring.mvc.hiddenmethod.filter.enabled=true",
                "spring.jackson.deserialization.fail-on-unknown-properties=false",
                "spring.jackson.read.strict-duplicate-detection=false"
            })
    void settingThatLosesDataPreventsTheStart(String setting) {
        assertThatThrownBy(() -> errors(Type.MAP, setting)).hasMessageContainingAll(setting, "remove it");
    }

    @Test
    void doctorOnlyWarnsAboutASettingThatEarlierReleasesAccepted() {
        assertThat(SurveyFindings.ofSettings("n1", errors(Type.MAP, "server.shutdown=immediate")))
                .singleElement()
                .returns(FindingCode.SETTING_INVALID, Finding::code)
                .returns(false, Finding::failsDoctor);
        assertThat(SurveyFindings.ofSettings("n1", List.of("holdfast.rooting is unknown")))
                .singleElement()
                .returns(true, Finding::failsDoctor);
    }

    @Test
    void defaultsAndSupportedSettingsAreNotReported() {
        assertThat(errors(
                        Type.MAP,
                        "server.shutdown=GRACEFUL",
                        "spring.jackson.serialization.INDENT_OUTPUT=true",
                        "management.server.port=9000",
                        "management.endpoints.access.default=none",
                        "management.endpoint.health.access=read-only",
                        "management.endpoints.web.exposure.include[0]=info",
                        "management.endpoints.web.exposure.include[1]=health"))
                .isEmpty();
    }

    private static List<String> errors(Type source, String... settings) {
        try (var context = new GenericApplicationContext()) {
            TestPropertyValues.of(settings).applyTo(context.getEnvironment(), source);
            new ConfigDataApplicationContextInitializer().initialize(context);
            new PropertyCheckInitializer().initialize(context);
            return context.getBeanFactory().getBean(SettingErrors.class).messages();
        }
    }
}
