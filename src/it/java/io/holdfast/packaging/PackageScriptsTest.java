package io.holdfast.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how the scripts that build the packages and the image check their input. */
@EnabledOnOs(OS.LINUX)
class PackageScriptsTest {

    @ParameterizedTest
    @ValueSource(strings = {"tools/packages/build", "tools/packages/build-image"})
    void missingJarIsRefusedAndAMissingBillOfMaterialsIsAWarning(String script, @TempDir Path home) throws Exception {
        var repository = new ScratchRepository(home, "tools/packages");

        var missing = repository.run(script);
        var withoutCommandLine =
                repository.run("mkdir target; git archive --format=zip HEAD >target/holdfast-layers.jar; " + script);
        var incomplete = repository.run(
                "install -D /dev/null clients/java/holdfast-cli/target/holdfast; tools/packages/check-jar");

        assertThat(missing.exitCode()).isOne();
        assertThat(missing.output()).endsWith("is missing: run ./mvnw package -Pquick first");
        assertThat(withoutCommandLine.exitCode()).isOne();
        assertThat(withoutCommandLine.output()).contains("the command line is missing");
        assertThat(incomplete.exitCode()).isZero();
        assertThat(incomplete.output()).contains("lacks the bill of materials").hasLineCount(1);
    }
}
