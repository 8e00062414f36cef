package io.holdfast.architecture;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;

/** Requires simple class names to be unique in the project. */
final class HaveANameOfItsOwn extends ArchCondition<JavaClass> {

    private final Packages packages;

    HaveANameOfItsOwn(Packages packages) {
        super("have a simple name that no other class has");
        this.packages = packages;
    }

    @Override
    public void check(JavaClass type, ConditionEvents events) {
        if (packages.classesCalled(type.getSimpleName()) > 1) {
            events.add(SimpleConditionEvent.violated(type, type.getDescription()));
        }
    }
}
