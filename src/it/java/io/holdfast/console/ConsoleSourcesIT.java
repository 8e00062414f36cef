package io.holdfast.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.fixture.Lane;
import io.holdfast.fixture.Tool;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Checks the types, format, style and vendored libraries of the web console. Requires npm. */
@DisabledOnOs(OS.WINDOWS)
@Tag(Lane.SOURCES)
class ConsoleSourcesIT {

    private static final Path VENDOR = Path.of("src/main/resources/console/vendor");

    @Test
    void sourcesAreFormattedAndPassTypeCheckAndLint() throws IOException {
        new Tool("npm").run("run", "check", "--prefix", ConsoleTools.installed().toString());
    }

    @Test
    void vendoredLibrariesMatchTheirNpmPackages() throws IOException {
        assertThat(VENDOR.resolve("preact.mjs")).hasSameBinaryContentAs(ConsoleTools.file("preact/dist/preact.mjs"));
        assertThat(VENDOR.resolve("htm.mjs")).hasSameBinaryContentAs(ConsoleTools.file("htm/mini/index.mjs"));
    }
}
