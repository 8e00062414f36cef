package io.holdfast.api;

import static org.assertj.core.api.Assertions.contentOf;

import io.holdfast.fixture.Lane;
import io.holdfast.fixture.SharedCluster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import org.junit.jupiter.api.DynamicContainer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

/**
 * Replays the requests of each released version and expects the same responses, except where that version had a bug.
 */
@DisabledOnOs(OS.WINDOWS)
@Order(SharedCluster.LAST)
@Tag(Lane.INTERFACES)
class ReleasedRequestsIT {

    @TestFactory
    List<DynamicContainer> requestsOfAReleasedVersionReturnTheExpectedResponses() throws IOException {
        var releases = new ArrayList<DynamicContainer>();
        // Most files are identical in several releases. Corrections depend only on the name of a file.
        var seen = new HashSet<String>();
        for (var commit : ReleasedVersion.COMMITS) {
            var folder = ReleasedVersion.requests(commit);
            var files = new HttpFileTests(SharedCluster.launcher(), Corrections.read())
                    .of(folder, file -> seen.add(file.getFileName() + contentOf(file.toFile())));
            releases.add(DynamicContainer.dynamicContainer(commit, files));
        }
        return releases;
    }
}
