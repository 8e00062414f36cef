package io.holdfast.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.holdfast.cluster.CircuitBreakers;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** Checks the architecture rules. {@link ArchitectureViolationsTest} shows that each of them can fail. */
class ArchitectureTest {

    @TestFactory
    Stream<DynamicTest> architectureRulesHold() {
        return new ArchitectureRules(Product.PACKAGES)
                .all().stream()
                        .map(rule -> DynamicTest.dynamicTest(rule.getDescription(), () -> rule.check(Product.CLASSES)));
    }

    @Test
    void everyCircuitBreakerUsesTheMonotonicClock() {
        noClasses()
                .that()
                .doNotBelongToAnyOf(CircuitBreakers.class)
                .should()
                .callMethod(CircuitBreakerConfig.class, "custom")
                .check(Product.CLASSES);
    }

    @Test
    void everyPackageIsDocumented() {
        assertThat(Sources.withoutDescription(Path.of("src/main/java"))).isEmpty();
    }

    @Test
    void noSourceFileExceedsTheLineLimit() {
        assertThat(Sources.tooLong(Path.of("src/main/java"))).isEmpty();
    }

    @Test
    void primitivesAreFoundByTheirFolders() {
        assertThat(Product.PACKAGES.primitives()).contains("session", "lock");
    }
}
