package io.holdfast.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import io.holdfast.testing.Slow;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/**
 * No code outside a primitive's package refers to it, so the package could be deleted. The exceptions are sessions, on
 * whose behalf commands run, and nodes, which the Raft layer needs.
 */
@Slow
class PrimitivesAreSelfContainedTest {

    @TestFactory
    Stream<DynamicTest> noCodeOutsideAPrimitiveDependsOnIt() {
        return Product.PACKAGES.primitives().stream()
                .filter(primitive -> !primitive.equals(Packages.SESSION) && !primitive.equals(Packages.NODES))
                .map(primitive -> DynamicTest.dynamicTest(
                        primitive, () -> assertThat(missed(primitive)).isEmpty()));
    }

    private static Stream<String> missed(String primitive) {
        return Product.CLASSES.stream()
                .filter(type -> !isIn(primitive, type))
                .flatMap(type -> type.getDirectDependenciesFromSelf().stream())
                .filter(dependency ->
                        isIn(primitive, dependency.getTargetClass().getBaseComponentType()))
                .map(Dependency::getDescription);
    }

    private static boolean isIn(String primitive, JavaClass type) {
        return (type.getPackageName() + ".").startsWith(Product.ROOT + "." + primitive + ".");
    }
}
