package io.holdfast.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.holdfast.testing.ProveOnly;
import java.util.EnumSet;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.platform.commons.annotation.Testable;

class FindingScenariosTest {

    /** The cluster tests and their base classes. A scenario in a trial does not count, because CI does not run it. */
    private static final Pattern RUN_BY_CI = Pattern.compile(".*(IT|Contract)\\.class");

    @Test
    void everyCodeHasAScenario() {
        var uncovered = EnumSet.allOf(FindingCode.class);
        var classes = new ClassFileImporter()
                .withImportOption(location -> location.matches(RUN_BY_CI))
                .importPackages("io.holdfast");
        classes.stream()
                .flatMap(type -> type.getMethods().stream())
                .filter(method -> method.isAnnotatedWith(FindingScenario.class))
                .filter(method -> method.isMetaAnnotatedWith(Testable.class))
                .filter(method -> !method.isAnnotatedWith(ProveOnly.class))
                .map(method -> method.getAnnotationOfType(FindingScenario.class))
                .forEach(scenario -> uncovered.removeAll(List.of(scenario.value())));

        assertThat(uncovered)
                .as("the codes without a test method that is marked @FindingScenario")
                .isEmpty();
    }
}
