package io.holdfast.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.lang.ArchRule;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** Runs each rule against classes that violate it, to prove that the rule can fail. */
class ArchitectureViolationsTest {

    private static final String ROOT = "io.holdfast.architecture.bad";
    private static final JavaClasses BAD = new ClassFileImporter().importPackages(ROOT);
    private static final Packages PACKAGES = new Packages(ROOT, BAD);
    private static final ArchitectureRules RULES = new ArchitectureRules(PACKAGES);

    /** A rule, and a fragment of each violation that it must report. */
    private record Violation(String name, Function<ArchitectureRules, ArchRule> rule, List<String> found) {}

    private static final List<Violation> VIOLATIONS = List.of(
            new Violation(
                    "pure ring",
                    ArchitectureRules::thePureRingKnowsOnlyItselfAndAFewPackagesOfTheJdk,
                    List.of("ImpureCore.millis(java.time.Duration)")),
            new Violation(
                    "determinism",
                    ArchitectureRules::nothingInThePureRingDependsOnTheMachineItRunsOn,
                    List.of(
                            "java.util.HashMap",
                            "System.nanoTime",
                            "System.currentTimeMillis",
                            "java.util.UUID",
                            "Math.random",
                            "Map.of",
                            "Map.copyOf",
                            "Set.copyOf",
                            "parallelStream",
                            "identityHashCode")),
            new Violation(
                    "import table",
                    ArchitectureRules::packagesImportWhatTheTableSays,
                    List.of(
                            "lock -> queue",
                            "queue -> lock",
                            "raft -> lock",
                            "HomelessHelper is in a package without a place")),
            new Violation("cycles", ArchitectureRules::packagesFormNoCycle, List.of("Slice lock -> ")),
            new Violation(
                    "primitives",
                    ArchitectureRules::primitivesDoNotKnowOneAnother,
                    List.of("LockPrimitive.other()", "QueuePrimitive.name()", "KnowsTheLock.known()")),
            new Violation("Ratis", ArchitectureRules::onlyRaftKnowsRatis, List.of("KnowsLibraries.peer()")),
            new Violation("Spring Data", ArchitectureRules::onlyRedisKnowsSpringData, List.of("StringRedisTemplate")),
            new Violation("RocksDB", ArchitectureRules::onlyDiskKnowsRocksDb, List.of("UsesRocksDb.open(")),
            new Violation(
                    "controllers",
                    ArchitectureRules::controllersArePackagePrivateAndInWeb,
                    List.of("has modifier PUBLIC", "does not have simple name ending with 'Controller'")),
            new Violation(
                    "what controllers hold",
                    ArchitectureRules::controllersHoldOnlyThePortAndTheirOwn,
                    List.of("LockEndpoint.locks", "LockEndpoint.names")),
            new Violation(
                    "services", ArchitectureRules::servicesUseNoHttpOrJsonLibrary, List.of("HeaderReader.group(")),
            new Violation(
                    "leaves", ArchitectureRules::nothingInTheLeavesIsPublic, List.of("LockEndpoint", "KnowsTheLock")),
            new Violation(
                    "field injection",
                    ArchitectureRules::nothingIsInjectedIntoFields,
                    List.of("ForgetfulWeb.injected")),
            new Violation("autowiring", ArchitectureRules::nothingIsWiredByAnnotation, List.of("ForgetfulWeb.wire")),
            new Violation("static fields", ArchitectureRules::staticFieldsNeverChange, List.of("ForgetfulWeb.count")),
            new Violation(
                    "static content",
                    ArchitectureRules::staticFieldsHoldNothingThatChanges,
                    List.of("ForgetfulWeb.SEEN")),
            new Violation("printing", ArchitectureRules::standardStreamsAreNotUsed, List.of("ForgetfulWeb.greet")),
            new Violation("Optional", ArchitectureRules::optionalIsNotAParameter, List.of("ForgetfulWeb.greet")),
            new Violation("names", ArchitectureRules::namesSayTheRole, List.of("HomelessHelper", "IThing")),
            new Violation("nouns", ArchitectureRules::namesAreNouns, List.of("util.Taking")),
            new Violation(
                    "names given twice", ArchitectureRules::noNameIsGivenTwice, List.of("util.Twin", "store.Twin")));

    @TestFactory
    Stream<DynamicTest> eachRuleDetectsItsViolation() {
        return VIOLATIONS.stream()
                .map(violation -> DynamicTest.dynamicTest(violation.name(), () -> {
                    var report = violation
                            .rule()
                            .apply(RULES)
                            .evaluate(BAD)
                            .getFailureReport()
                            .toString();

                    assertThat(report).contains(violation.found());
                }));
    }

    @Test
    void everyRuleIsTested() {
        var tried = VIOLATIONS.stream()
                .map(violation -> violation.rule().apply(RULES).getDescription());

        assertThat(tried)
                .containsExactlyElementsOf(
                        RULES.all().stream().map(ArchRule::getDescription).toList());
    }

    @Test
    void importingSessionsIsAllowed() {
        var report = RULES.packagesImportWhatTheTableSays()
                .evaluate(BAD)
                .getFailureReport()
                .toString();

        assertThat(report).doesNotContain("raft -> session");
    }

    @Test
    void sourceFileOverTheLineLimitIsDetected(@TempDir Path folder) throws IOException {
        var fine = Files.writeString(folder.resolve("Fine.java"), "x\n".repeat(Sources.LINES_MAX));
        var tooLong = Files.writeString(folder.resolve("TooLong.java"), "x\n".repeat(Sources.LINES_MAX + 1));

        assertThat(Sources.tooLong(folder)).containsExactly(tooLong).doesNotContain(fine);
    }

    @Test
    void undocumentedPackageIsDetected(@TempDir Path folder) throws IOException {
        var silent = describe(folder, "silent", "package silent;\n");
        var unmarked = describe(folder, "unmarked", "/** Says it. */\npackage unmarked;\n");
        var mumbling = describe(folder, "mumbling", "/** */\n@NullMarked\npackage mumbling;\n");
        describe(folder, "fine", "/** Says what it is. */\n@NullMarked\npackage fine;\n");
        var absent = Files.createDirectory(folder.resolve("absent"));
        Files.writeString(absent.resolve("Thing.java"), "package absent;\n");

        assertThat(Sources.withoutDescription(folder)).containsExactlyInAnyOrder(silent, unmarked, mumbling, absent);
    }

    private static Path describe(Path root, String name, String text) throws IOException {
        var folder = Files.createDirectory(root.resolve(name));
        Files.writeString(folder.resolve("package-info.java"), text);
        return folder;
    }
}
