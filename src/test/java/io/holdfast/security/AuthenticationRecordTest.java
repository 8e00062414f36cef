package io.holdfast.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.cluster.NodeFigures;
import io.holdfast.cluster.NodeSurvey;
import io.holdfast.cluster.SurveyFindings;
import io.holdfast.core.FeatureBound;
import io.holdfast.web.AccessProperties;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.mock.env.MockEnvironment;

class AuthenticationRecordTest {

    @TempDir
    private Path data;

    private void start(String setting) {
        var environment = new MockEnvironment()
                .withProperty("holdfast.node.data-dir", data.toString())
                .withProperty("holdfast.security.authentication", setting);
        var mode = setting.equals("required")
                ? AccessProperties.Authentication.REQUIRED
                : AccessProperties.Authentication.OFF;
        var record =
                new AuthenticationRecord(environment, new AccessProperties(mode, null, null, false, null, null, 1));
        record.check();
        record.store();
    }

    @Test
    void aSecuredNodeStartsWithoutAuthenticationOnlyIfExplicitlyConfigured() throws IOException {
        Files.createFile(data.resolve("identity.json"));
        start("");
        start("required");

        assertThatThrownBy(() -> start(""))
                .isInstanceOf(UnsafeSettingException.class)
                .hasMessageContaining("set it to required, or to off");

        start("off");
        assertThatCode(() -> start("")).doesNotThrowAnyException();
    }

    @Test
    void nodesWithoutAuthenticationAreFoundIfAnotherRequiresIt() {
        assertThat(SurveyFindings.openNodes(
                        Map.of("n1", reply(true), "n2", new NodeSurvey.Reply.NoAnswer(), "n3", reply(false))))
                .containsExactly("n3");
        assertThat(SurveyFindings.openNodes(Map.of("n1", reply(false), "n2", reply(false))))
                .isEmpty();
    }

    private static NodeSurvey.Reply reply(boolean required) {
        return new NodeSurvey.Reply.Answered(
                new NodeFigures("", 0, 0, 0, 0, 0, List.of(), new NodeFigures.Settings(required, List.of())),
                null,
                FeatureBound.CURRENT);
    }
}
