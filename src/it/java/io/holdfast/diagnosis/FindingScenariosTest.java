package io.holdfast.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.util.EnumSet;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.platform.commons.annotation.Testable;

class FindingScenariosTest {

    @Test
    void everyCodeHasAScenario() {
        var uncovered = EnumSet.allOf(FindingCode.class);
        new ClassFileImporter()
                .withImportOption(new ImportOption.OnlyIncludeTests()).importPackages("io.holdfast").stream()
                        .flatMap(type -> type.getMethods().stream())
                        .filter(method -> method.isAnnotatedWith(FindingScenario.class))
                        .filter(method -> method.isMetaAnnotatedWith(Testable.class))
                        .map(method -> method.getAnnotationOfType(FindingScenario.class))
                        .forEach(scenario -> uncovered.removeAll(List.of(scenario.value())));

        assertThat(uncovered)
                .as("the codes without a test method that is marked @FindingScenario")
                .isEmpty();
    }
}
