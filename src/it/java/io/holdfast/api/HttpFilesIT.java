package io.holdfast.api;

import io.holdfast.fixture.Lane;
import io.holdfast.fixture.SharedCluster;
import io.holdfast.web.ApiAnswers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.DynamicContainer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import tools.jackson.databind.json.JsonMapper;

/**
 * Executes every example in {@code http-tests} against a cluster, and validates all responses against the OpenAPI
 * document.
 */
@DisabledOnOs(OS.WINDOWS)
@Order(SharedCluster.LAST)
@Tag(Lane.INTERFACES)
class HttpFilesIT {

    @TestFactory
    List<DynamicContainer> httpExamplesReturnTheExpectedResponses() throws IOException {
        var document = JsonMapper.shared().readTree(Files.readString(Path.of("docs/openapi.json")));
        return new HttpFileTests(SharedCluster.launcher(), Corrections.NONE)
                .under(new ApiAnswers(document))
                .of(Path.of("http-tests"));
    }
}
