package io.holdfast.startup;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import javax.management.JMException;
import javax.management.ObjectName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StartupCompilationTest {

    @Test
    void directiveAppliesOnlyDuringTheStart() {
        var before = directives();
        var during = new ArrayList<String>();

        StartupCompilation.limitDuring(() -> during.add(directives()));

        assertThat(before).doesNotContain("org/springframework/");
        assertThat(during).singleElement().asString().contains("org/springframework/", "Exclude:true");
        assertThat(directives()).isEqualTo(before);
    }

    @ParameterizedTest
    @CsvSource({"-XX:+TieredCompilation, true", "-XX:-TieredCompilation, false", "-XX:CompilationMode=high-only, false"
    })
    void directiveNeedsC1(String option, boolean isAdded) throws Exception {
        var java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        var process = new ProcessBuilder(
                        java, option, "-cp", System.getProperty("java.class.path"), Start.class.getName())
                .redirectErrorStream(true)
                .start();

        var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(process.waitFor()).as(output).isZero();
        assertThat(output.contains("org/springframework/")).as(output).isEqualTo(isAdded);
    }

    static final class Start {
        static void main() {
            StartupCompilation.limitDuring(() -> System.out.println(directives()));
        }
    }

    private static String directives() {
        try {
            var commands = new ObjectName("com.sun.management:type=DiagnosticCommand");
            return (String)
                    ManagementFactory.getPlatformMBeanServer().invoke(commands, "compilerDirectivesPrint", null, null);
        } catch (JMException e) {
            throw new IllegalStateException(e);
        }
    }
}
