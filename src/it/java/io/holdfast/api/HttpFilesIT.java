package io.holdfast.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.fixture.Lane;
import io.holdfast.fixture.Launcher;
import io.holdfast.fixture.SharedCluster;
import io.holdfast.web.ApiAnswers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicContainer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/**
 * Executes every example in {@code http-tests} against clusters with one and with three data groups, and validates all
 * responses against the OpenAPI document.
 */
@DisabledOnOs(OS.WINDOWS)
@Order(SharedCluster.LAST)
@Tag(Lane.INTERFACES)
class HttpFilesIT {

    @TestFactory
    List<DynamicContainer> examplesPassWithThreeDataGroups() throws IOException {
        return examplesOn(SharedCluster.launcher());
    }

    /** JUnit closes the stream after its last test. */
    @TestFactory
    Stream<DynamicContainer> examplesPassOnTheLaunchersDefaultCluster(@TempDir Path home) throws IOException {
        var launcher = new Launcher(home);
        launcher.embedNodes();
        launcher.useLongTimeouts();
        var up = launcher.run(SharedCluster.COMMAND_LIMIT, "up");
        assertThat(up.exitCode()).as(up.output()).isZero();
        return examplesOn(launcher).stream().onClose(() -> launcher.run(SharedCluster.COMMAND_LIMIT, "down"));
    }

    private static List<DynamicContainer> examplesOn(Launcher launcher) throws IOException {
        var contract = new ApiAnswers(JsonMapper.shared().readTree(Path.of("docs/openapi.json")));
        return new HttpFileTests(launcher, client -> client.under(contract))
                .of(ReleasedVersion.list(HttpFileTests.FOLDER, "*.http"));
    }
}
