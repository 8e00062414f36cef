package io.holdfast.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.mock.env.MockEnvironment;

class JavaLocatorTest {

    private final MockEnvironment environment = new MockEnvironment();

    @TempDir
    private Path directory;

    private Path jdk(String version) throws IOException {
        var home = Files.createDirectory(directory.resolve(version));
        Files.writeString(home.resolve("release"), "JAVA_VERSION=\"" + version + "\"\n");
        return home;
    }

    @Test
    void olderJavaHomeIsSkippedForAnInstalledJdk() throws IOException {
        environment.setProperty("JAVA_HOME", jdk("17.0.2").toString());
        var suitable = jdk("25");

        assertThat(new JavaLocator(environment, List.of(directory)).find()).isEqualTo(suitable);
    }

    @Test
    void jdkIsFoundOnThePath() throws IOException {
        var home = jdk("26.0.1").toRealPath();
        environment.setProperty("PATH", home.resolve("bin").toString());

        assertThat(new JavaLocator(environment, List.of()).find()).isEqualTo(home);
    }

    @Test
    void missingJdkIsReportedWithTheRemedy() throws IOException {
        jdk("21.0.1");

        assertThatIllegalStateException()
                .isThrownBy(new JavaLocator(environment, List.of(directory))::find)
                .withMessageContaining("install a JDK 25 and set HOLDFAST_JAVA_HOME");
    }

    @ParameterizedTest
    @ValueSource(strings = {"holdfast.test.java-home", "HOLDFAST_JAVA_HOME"})
    void unsuitableChoiceIsRefusedEvenIfAnotherJdkExists(String setting) throws IOException {
        jdk("25");
        environment.setProperty(setting, jdk("1.8.0").toString());

        assertThatIllegalStateException()
                .isThrownBy(new JavaLocator(environment, List.of(directory))::find)
                .withMessageContainingAll("1.8.0", "set " + setting);
    }
}
