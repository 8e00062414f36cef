package io.holdfast.api;

import io.holdfast.fixture.Lane;
import io.holdfast.fixture.SharedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.DynamicContainer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Replays the requests of the latest release, and expects the same responses except for the listed {@link Breaks}. */
@DisabledOnOs(OS.WINDOWS)
@Order(SharedCluster.LAST)
@Tag(Lane.INTERFACES)
class ReleasedRequestsIT {

    @TestFactory
    List<DynamicContainer> requestsOfTheLatestReleaseReturnTheExpectedResponses() throws IOException {
        var breaks = Breaks.read();
        var files = new ArrayList<Path>();
        for (var file : ReleasedVersion.list(ReleasedVersion.requests(), "*.http")) {
            // HttpFilesIT runs the files that have not changed.
            var today = HttpFileTests.FOLDER.resolve(file.getFileName());
            if (Files.notExists(today)
                    || Files.mismatch(file, today) >= 0
                    || !breaks.listed("request: " + file.getFileName()).isEmpty()) {
                files.add(file);
            }
        }
        return new HttpFileTests(SharedCluster.launcher(), client -> client.permitting(breaks)).of(files);
    }
}
