package io.holdfast.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.holdfast.runtime.CircuitBreakers;
import io.holdfast.testing.Concurrent;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** Checks the architecture rules. {@link ArchitectureViolationsTest} shows that each of them can fail. */
@Concurrent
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

    /** The exceptions compare with the times of files, and report the heap of the JVM. */
    @Test
    void clockHeapSocketsAndExitComeFromTheNodeRuntime() {
        var ofTheProcess = "java\\.(lang\\.(System\\.(currentTimeMillis|exit)|Runtime\\.(maxMemory|halt|exit))"
                + "|time\\.\\w+\\.(now|system\\w*)|net\\.Socket\\.<init>)\\(.*";
        noClasses()
                .that()
                .haveNameNotMatching(".*\\.(NodeRuntime|HoldfastApplication|SnapshotCleanup|LocalNodeFigures)")
                .should()
                .accessTargetWhere(DescribedPredicate.describe(
                        "it belongs to the process",
                        access -> access.getTarget().getFullName().matches(ofTheProcess)))
                .check(Product.CLASSES);
    }

    /** Any other class that held the node or one of its stages could reach every component through it. */
    @Test
    void onlyTheAssemblyUsesTheStagesOfANode() {
        var stages = "RaftNode|ClusterMembership|PeerNetwork";
        noClasses()
                .that()
                .haveNameNotMatching(".*\\.(RaftBeans|" + stages + ")(\\$.*)?")
                .should()
                .dependOnClassesThat()
                .haveNameMatching(".*\\.(" + stages + ")(\\$.*)?")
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
