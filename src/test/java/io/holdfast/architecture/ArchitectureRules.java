package io.holdfast.architecture;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackages;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.codeUnits;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.methods;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noFields;
import static com.tngtech.archunit.library.GeneralCodingRules.ACCESS_STANDARD_STREAMS;
import static com.tngtech.archunit.library.GeneralCodingRules.NO_CLASSES_SHOULD_USE_FIELD_INJECTION;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.lang.ArchRule;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.apache.commons.codec.digest.MurmurHash3;

/** The architecture rules, numbered as in docs/internals/architecture.md. */
final class ArchitectureRules {

    private static final List<String> BANNED_SUFFIXES = List.of(
            "Manager", "Helper", "Util", "Utils", "Impl", "Service", "Handler", "Processor", "Data", "Info", "Base");
    /** Exempt from the suffix rule, because "service" is gRPC's own term. */
    private static final String GRPC_SERVICE = "PeerService";

    private static final String WEB = "..web..";

    private final Packages packages;
    private final DescribedPredicate<JavaClass> pure;
    private final DescribedPredicate<JavaClass> leaf;

    ArchitectureRules(Packages packages) {
        this.packages = packages;
        pure = DescribedPredicate.describe("the pure ring", packages::isPure);
        leaf = DescribedPredicate.describe("the leaves of the edge", packages::isLeaf);
    }

    /** Rule 1. An allowlist, so that frameworks, I/O, clocks and threads are all rejected. */
    ArchRule thePureRingKnowsOnlyItselfAndAFewPackagesOfTheJdk() {
        var allowed = resideInAPackage("java.lang..")
                .or(resideInAPackage("java.util"))
                .or(resideInAPackage("java.util.function"))
                .or(resideInAPackage("java.util.stream"))
                .or(belongToAnyOf(ByteBuffer.class, Charset.class, StandardCharsets.class))
                .or(resideInAPackage("org.jspecify.annotations"))
                .or(belongToAnyOf(MurmurHash3.class))
                .or(pure)
                .or(DescribedPredicate.describe("primitive types", JavaClass::isPrimitive))
                .or(DescribedPredicate.describe(
                        "arrays of these",
                        type -> type.isArray()
                                && (type.getBaseComponentType().isPrimitive()
                                        || packages.isPure(type.getBaseComponentType())
                                        || type.getBaseComponentType()
                                                .getPackageName()
                                                .startsWith("java.lang"))));
        return classes().that(pure).should().onlyDependOnClassesThat(allowed).allowEmptyShould(true);
    }

    /** Rule 2. Replicas must not be able to diverge. */
    ArchRule nothingInThePureRingDependsOnTheMachineItRunsOn() {
        return classes().that(pure).should(new OnlyBeDeterministic()).allowEmptyShould(true);
    }

    /** Rule 3. */
    ArchRule packagesImportWhatTheTableSays() {
        return classes().should(new FollowTheImportTable(packages)).allowEmptyShould(true);
    }

    /** Rule 3. */
    ArchRule packagesFormNoCycle() {
        return slices().assignedFrom(packages).should().beFreeOfCycles().allowEmptyShould(true);
    }

    /** Rule 4. */
    ArchRule primitivesDoNotKnowOneAnother() {
        return classes().should(new NotKnowOtherPrimitives(packages)).allowEmptyShould(true);
    }

    /** Rule 4. The log's messages are exempt, because the package disk checks the files that contain them. */
    ArchRule onlyRaftKnowsRatis() {
        return noClasses()
                .that(resideOutsideOfPackages(packages.root() + ".raft.."))
                .should()
                .dependOnClassesThat(resideInAPackage("org.apache.ratis..")
                        .and(resideOutsideOfPackages("org.apache.ratis.proto", "..com.google.protobuf")))
                .allowEmptyShould(true);
    }

    /** Rule 4. */
    ArchRule onlyRedisKnowsSpringData() {
        return onlyKnownTo("..redis..", "org.springframework.data..");
    }

    /** Rule 4. */
    ArchRule onlyDiskKnowsRocksDb() {
        return onlyKnownTo(packages.root() + ".disk..", "org.rocksdb..");
    }

    private static ArchRule onlyKnownTo(String those, String library) {
        return noClasses()
                .that(resideOutsideOfPackages(those))
                .should()
                .dependOnClassesThat()
                .resideInAPackage(library)
                .allowEmptyShould(true);
    }

    /** Rule 5. */
    ArchRule controllersArePackagePrivateAndInWeb() {
        return classes()
                .that()
                .areMetaAnnotatedWith("org.springframework.stereotype.Controller")
                .should()
                .bePackagePrivate()
                .andShould()
                .haveSimpleNameEndingWith("Controller")
                .andShould()
                .resideInAPackage(WEB)
                .allowEmptyShould(true);
    }

    /** Rule 5. A controller holds cluster ports, web classes and its own services, but no state machine or library. */
    ArchRule controllersHoldOnlyThePortAndTheirOwn() {
        return fields().that()
                .areDeclaredInClassesThat()
                .areMetaAnnotatedWith("org.springframework.stereotype.Controller")
                .and()
                .areNotStatic()
                .should(new BeOfThePortOrTheOwnPackage(packages))
                .allowEmptyShould(true);
    }

    /** Rule 5. The application layer leaves parsing requests and rendering responses to the web layer. */
    ArchRule servicesUseNoHttpOrJsonLibrary() {
        return noClasses()
                .that()
                .resideInAPackage("..service..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "jakarta.servlet..",
                        "org.springframework.web..",
                        "org.springframework.http..",
                        "io.swagger..",
                        "tools.jackson..",
                        "com.fasterxml.jackson..")
                .allowEmptyShould(true);
    }

    /** Rule 6. */
    ArchRule nothingInTheLeavesIsPublic() {
        return classes()
                .that(leaf)
                .and()
                .areTopLevelClasses()
                .should()
                .notBePublic()
                .allowEmptyShould(true);
    }

    /** Rule 8. */
    ArchRule nothingIsInjectedIntoFields() {
        return NO_CLASSES_SHOULD_USE_FIELD_INJECTION.allowEmptyShould(true);
    }

    /** Rule 8. */
    ArchRule nothingIsWiredByAnnotation() {
        return methods()
                .should()
                .notBeAnnotatedWith("org.springframework.beans.factory.annotation.Autowired")
                .allowEmptyShould(true);
    }

    /** Rule 8. */
    ArchRule staticFieldsNeverChange() {
        return fields().that()
                .areStatic()
                .and(DescribedPredicate.describe("are written by hand", ArchitectureRules::isWrittenByHand))
                .should()
                .beFinal()
                .allowEmptyShould(true);
    }

    /** Rule 8. Mutable content in a final field is global state too. Only the declared type can be checked. */
    ArchRule staticFieldsHoldNothingThatChanges() {
        return noFields()
                .that()
                .areStatic()
                .and(DescribedPredicate.describe("are written by hand", ArchitectureRules::isWrittenByHand))
                .should()
                .haveRawType(DescribedPredicate.describe("of a mutable type", ArchitectureRules::isMutable))
                .allowEmptyShould(true);
    }

    private static boolean isMutable(JavaClass type) {
        boolean atomic = type.getPackageName().startsWith("java.util.concurrent.atomic");
        boolean collection = type.isAssignableTo(Collection.class) || type.isAssignableTo(Map.class);
        return atomic || (collection && !type.isInterface()) || type.isAssignableTo(StringBuilder.class);
    }

    /** Rule 8. */
    ArchRule standardStreamsAreNotUsed() {
        // The main class passes the standard streams to the offline command.
        return noClasses()
                .that()
                .doNotHaveSimpleName("HoldfastApplication")
                .should(ACCESS_STANDARD_STREAMS)
                .allowEmptyShould(true);
    }

    /** Rule 8. */
    ArchRule optionalIsNotAParameter() {
        return codeUnits().should(new TakeNoOptional()).allowEmptyShould(true);
    }

    /** Rule 9. */
    ArchRule namesSayTheRole() {
        return classes()
                .that()
                .areNotAnonymousClasses()
                .and()
                .doNotHaveSimpleName(GRPC_SERVICE)
                .should(new HaveATellingName(BANNED_SUFFIXES))
                .allowEmptyShould(true);
    }

    /** Rule 9. */
    ArchRule namesAreNouns() {
        return classes().that().areTopLevelClasses().should(new BeANoun()).allowEmptyShould(true);
    }

    /** Rule 9. */
    ArchRule noNameIsGivenTwice() {
        return classes()
                .that()
                .areTopLevelClasses()
                .should(new HaveANameOfItsOwn(packages))
                .allowEmptyShould(true);
    }

    /** All rules on compiled classes, in order. {@link Sources} has the checks that need source files. */
    List<ArchRule> all() {
        return List.of(
                thePureRingKnowsOnlyItselfAndAFewPackagesOfTheJdk(),
                nothingInThePureRingDependsOnTheMachineItRunsOn(),
                packagesImportWhatTheTableSays(),
                packagesFormNoCycle(),
                primitivesDoNotKnowOneAnother(),
                onlyRaftKnowsRatis(),
                onlyRedisKnowsSpringData(),
                onlyDiskKnowsRocksDb(),
                controllersArePackagePrivateAndInWeb(),
                controllersHoldOnlyThePortAndTheirOwn(),
                servicesUseNoHttpOrJsonLibrary(),
                nothingInTheLeavesIsPublic(),
                nothingIsInjectedIntoFields(),
                nothingIsWiredByAnnotation(),
                staticFieldsNeverChange(),
                staticFieldsHoldNothingThatChanges(),
                standardStreamsAreNotUsed(),
                optionalIsNotAParameter(),
                namesSayTheRole(),
                namesAreNouns(),
                noNameIsGivenTwice());
    }

    private static boolean isWrittenByHand(JavaField field) {
        return !field.getModifiers().contains(JavaModifier.SYNTHETIC);
    }
}
