package io.holdfast.architecture;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;

/** Forbids dependencies on a primitive from outside its package. Sessions are exempt. */
final class NotKnowOtherPrimitives extends ArchCondition<JavaClass> {

    private final Packages packages;

    NotKnowOtherPrimitives(Packages packages) {
        super("not know primitives other than its own");
        this.packages = packages;
    }

    @Override
    public void check(JavaClass type, ConditionEvents events) {
        var own = owner(type);
        for (var dependency : type.getDirectDependenciesFromSelf()) {
            var target = owner(dependency.getTargetClass().getBaseComponentType());
            boolean removable = packages.primitives().contains(target)
                    && !target.equals(Packages.SESSION)
                    && !target.equals(Packages.NODES);
            if (removable && !target.equals(own)) {
                events.add(SimpleConditionEvent.violated(type, dependency.getDescription()));
            }
        }
    }

    /** Returns the top-level package of the class, such as {@code lock} for a class in {@code lock.web}. */
    private String owner(JavaClass type) {
        var folder = packages.folder(type);
        return folder == null ? "" : folder.replaceFirst("\\..*", "");
    }
}
