package io.holdfast.startup;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import javax.management.JMException;
import javax.management.ObjectName;
import org.junit.jupiter.api.Test;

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
