package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.fixture.Launcher;
import io.holdfast.fixture.Launcher.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how the script {@code ./holdfast} finds Java, and builds and starts the program. */
@DisabledOnOs(OS.WINDOWS)
class LauncherTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String JAVA_HOME = System.getProperty("java.home");
    private static final String BUILDING = "Building the command line (the first build also downloads dependencies)\n";

    @TempDir
    private Path home;

    private Launcher launcher;

    @BeforeEach
    void copy() throws IOException {
        launcher = new Launcher(home);
    }

    @Test
    void programRunsAsTheLauncherUnderAnyShell() {
        assertThat(launcher.shell(TIMEOUT, "sh holdfast clean"))
                .isEqualTo(new Outcome(0, "There is nothing to delete.\n"));
    }

    @Test
    void linkHasItsOwnClusterAndSettings() throws IOException {
        write("other/.env", "HOLDFAST_JAR=missing.jar");

        var up = launcher.shell(TIMEOUT, "ln -s ../holdfast other/holdfast && other/holdfast up");

        assertThat(up.output()).contains("HOLDFAST_JAR=missing.jar: there is no such file");
        assertThat(home.resolve("other/.holdfast")).exists();
        assertThat(home.resolve(".holdfast")).doesNotExist();
    }

    /** The libraries in the jar are reduced to the classes that the program names. */
    @Test
    void packagedProgramCreatesCertificates() {
        var created = launcher.shell(TIMEOUT, "./holdfast certs d n1,10.0.0.1 && ./holdfast certs d n2,::1");

        assertThat(created.exitCode()).as(created.output()).isZero();
        assertThat(home.resolve("d/n2.pem")).content().startsWith("-----BEGIN CERTIFICATE-----");
    }

    @Test
    void programIsBuiltOnceIfItIsMissingOrOlderThanASource() throws IOException {
        stubBuild("sleep 1; echo 'echo \"ran $*\"' >" + Launcher.PROGRAM);

        assertThat(launcher.shell(TIMEOUT, "./holdfast a | cat & ./holdfast b; wait")
                        .output()
                        .lines())
                .containsExactlyInAnyOrder(BUILDING.strip(), "ran a", "ran b");
        assertThat(launcher.run(TIMEOUT, "c").output()).isEqualTo("ran c\n");

        write("clients/java/holdfast-client/src/main/Changed.java", "");
        Files.setLastModifiedTime(home.resolve(Launcher.PROGRAM), FileTime.fromMillis(0));
        assertThat(launcher.shell(TIMEOUT, "./holdfast d 2>errors").output()).isEqualTo("ran d\n");
        assertThat(home.resolve("errors")).content().isEqualTo(BUILDING);
    }

    @Test
    void failedBuildReportsTheCauseAfterAKilledOne() throws IOException {
        stubBuild("echo \"cannot find symbol: $JAVA_HOME $*\"; exit 1");
        write("clients/java/holdfast-cli/target/building", "999999999\n");

        var status = launcher.run(TIMEOUT, "status");

        assertThat(status.exitCode()).isOne();
        assertThat(status.output()).contains("cannot find symbol: " + JAVA_HOME + " -q ", "the build failed");
    }

    @Test
    void copyOutsideACheckoutNamesTheRemedy() throws IOException {
        Files.delete(home.resolve(Launcher.PROGRAM));

        assertThat(launcher.run(TIMEOUT, "status").output()).contains("replace the copy with a symbolic link");
    }

    @Test
    void withoutJavaHomeTheJdkOnThePathIsUsed() throws IOException {
        stubBuild("echo \"built with $JAVA_HOME\"; exit 1");

        var up = launcher.shell(TIMEOUT, "PATH=$JAVA_HOME/bin:$PATH; unset JAVA_HOME; ./holdfast up");

        assertThat(up.output()).contains("built with " + JAVA_HOME);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "JAVA_HOME=/no/home/jdk",
                "\ufeffJAVA_HOME=~/jdk\r\n#JAVA_HOME=/other\r\n",
                "JAVA_HOME=/other\nexport JAVA_HOME=\"${HOME}/jdk\"  # a comment\nHOLDFAST_JAVA_HOME=/other"
            })
    void javaHomeIsReadFromTheSettingsFile(String settings) throws IOException {
        write(".env", settings);

        assertThat(launcher.shell(TIMEOUT, "unset JAVA_HOME; HOME=/no/home ./holdfast up")
                        .output())
                .contains("JAVA_HOME has no Java (/no/home/jdk)");
    }

    @ParameterizedTest
    @CsvSource({"21, JAVA_HOME has Java 21", "25, has no compiler", "'', JAVA_HOME has no Java"})
    void unsuitableJavaHomeIsReported(String version, String found) throws IOException {
        stubBuild("");
        write("java/release", "JAVA_VERSION=\"" + version + "\"\n");
        launcher.set("JAVA_HOME", home.resolve("java").toString());

        var up = launcher.run(TIMEOUT, "up");

        assertThat(up.exitCode()).isOne();
        assertThat(up.output())
                .contains("needs a JDK 25, but ", found, home.resolve("java").toString());
    }

    @ParameterizedTest
    @CsvSource({"demo, tools/demo/tour.sh", "bench, bench/run", "prove, tools/prove/run"})
    void scriptsGetTheirArgumentsWithoutABuild(String command, String script) throws IOException {
        stubBuild("exit 1");
        write(script, "printf '%s|' \"$@\"; exit 3");

        assertThat(launcher.run(TIMEOUT, command, "--help", "a b")).isEqualTo(new Outcome(3, "--help|a b|"));
    }

    /** Removes the program, and replaces Maven. The wrapper is not executable, as after unpacking a ZIP file. */
    private void stubBuild(String script) throws IOException {
        Files.delete(home.resolve(Launcher.PROGRAM));
        write("mvnw", script);
    }

    private void write(String file, String content) throws IOException {
        Files.createDirectories(home.resolve(file).getParent());
        Files.writeString(home.resolve(file), content);
    }
}
