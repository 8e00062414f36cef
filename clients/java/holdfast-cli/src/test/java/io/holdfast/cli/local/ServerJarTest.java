package io.holdfast.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.attribute.FileTime;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Tests how the launcher builds the server's jar and uses its class archive. */
@DisabledOnOs(OS.WINDOWS)
class ServerJarTest extends CheckoutTest {

    private static final String ARCHIVE = ".holdfast/classes.jsa";
    private static final String JAR = "target/holdfast.jar";
    private static final FileTime LONG_AGO = FileTime.fromMillis(1_000_000);

    @BeforeEach
    void stub() throws IOException {
        useStubNodes();
    }

    @Test
    void oneNodeWritesTheArchiveAndAllUseItUntilTheJarChanges() throws IOException {
        succeeded("up");
        assertThat(logged("n1", "cache")).isEqualTo("-XX:SharedArchiveFile=" + ARCHIVE);
        assertThat(logged("n3", "cache")).isEqualTo("none");
        assertThat(succeeded("down")).contains("to write a cache");
        var archive = write(ARCHIVE, "");

        succeeded("up");
        succeeded("down");
        assertThat(logged("n3", "cache")).isEqualTo(logged("n1", "cache"));

        write(JAR, "no JAR");
        succeeded("start n1");
        assertThat(archive).doesNotExist();
    }

    @Test
    void archiveThatTheJvmRejectsIsDeleted() throws IOException {
        write(".holdfast/holdfast.jar", "no jar");
        var archive = write(ARCHIVE, "damaged");

        succeeded("up --nodes 1");

        assertThat(archive).doesNotExist();
    }

    @Test
    void archiveOfAFailedStartIsDeleted() throws IOException {
        write(".holdfast/holdfast.jar", "no jar");
        environment.put("STUB_NODE", "refused");

        for (var command : List.of("up --nodes 1", "start n1")) {
            var archive = write(ARCHIVE, "");

            assertThat(failed(command)).contains("exit 78, configuration refused", "start of n1");
            assertThat(archive).doesNotExist();
        }
    }

    @Test
    void nodeWithAnAotCacheGetsNoArchiveAndAJarWithTheOriginalTime() throws IOException {
        Files.setLastModifiedTime(write("own.jar", "no jar"), LONG_AGO);
        environment.put("HOLDFAST_JAR", "own.jar");
        environment.put("HOLDFAST_JAVA_OPTS", "-XX:AOTCache=own.aot");

        succeeded("up --nodes 1");

        assertThat(logged("n1", "cache")).isEqualTo("none");
        assertThat(Files.getLastModifiedTime(home.resolve(".holdfast/holdfast.jar")))
                .isEqualTo(LONG_AGO);
    }

    @Test
    void extractedJarRunsInPlaceAndSurvivesClean() throws IOException {
        write("extracted/lib/spring-boot-4.jar", "");
        var jar = write("extracted/holdfast.jar", "no jar");
        environment.put("HOLDFAST_JAR", jar.toString());

        succeeded("up --nodes 1");
        assertThat(Files.readSymbolicLink(home.resolve(".holdfast/holdfast.jar")))
                .isEqualTo(jar);
        succeeded("down");
        succeeded("clean");

        assertThat(home.resolve(".holdfast")).doesNotExist();
        assertThat(jar).exists();
    }

    /** The wrapper is not executable, as after unpacking a ZIP file. */
    @Test
    void outdatedJarIsBuiltWithoutABillOfMaterials() throws IOException {
        var earlierBill = write("target/classes/META-INF/sbom/bill.json", "").getParent();
        Files.setLastModifiedTime(home.resolve(JAR), LONG_AGO);
        write("src/main/Changed.java", "");
        write("mvnw", "echo $* >target/holdfast.jar");
        write("java/bin/javac", "");

        assertThat(succeeded("up --nodes 1")).contains("sources have changed since", "Built in ");

        assertThat(home.resolve(".holdfast/holdfast.jar")).content().contains("-Dcyclonedx.skip=true");
        assertThat(earlierBill).doesNotExist();
    }

    @Test
    void buildThatIsImpossibleOrFailsReportsTheCause() throws IOException {
        Files.delete(home.resolve(JAR));
        assertThat(failed("up")).contains("must be built (there is none yet)");

        write("mvnw", "echo \"cannot find symbol: $JAVA_HOME $*\"; exit 1");
        assertThat(failed("up")).contains("has no compiler");

        environment.remove("JAVA_HOME");
        assertThat(failed("up"))
                .contains("cannot find symbol: " + System.getProperty("java.home") + " -q -Pquick package")
                .contains(".holdfast/build.log");
    }

    @Test
    void linkedScriptHasItsOwnClusterAndTheJarOfItsCheckout() throws IOException {
        write("checkout/" + JAR, "the shared jar");
        Files.createSymbolicLink(home.resolve("holdfast"), write("checkout/holdfast", ""));

        succeeded("up --nodes 1");

        assertThat(home.resolve(".holdfast/holdfast.jar")).hasContent("the shared jar");
    }
}
