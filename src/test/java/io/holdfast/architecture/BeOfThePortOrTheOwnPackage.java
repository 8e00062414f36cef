package io.holdfast.architecture;

import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import java.util.List;
import java.util.Objects;

/**
 * Requires a field's type, or its element type, to come from {@code cluster}, {@code web}, the field's own package or
 * the {@code service} package of the same primitive.
 */
final class BeOfThePortOrTheOwnPackage extends ArchCondition<JavaField> {

    private final Packages packages;

    BeOfThePortOrTheOwnPackage(Packages packages) {
        super("be of the port or of the own package");
        this.packages = packages;
    }

    @Override
    public void check(JavaField field, ConditionEvents events) {
        var own = packages.folder(field.getOwner());
        boolean fine = field.getType().getAllInvolvedRawTypes().stream()
                .filter(type -> !type.isEquivalentTo(List.class))
                .map(packages::folder)
                .allMatch(folder -> "cluster".equals(Packages.owner(String.valueOf(folder)))
                        || "web".equals(Packages.owner(String.valueOf(folder)))
                        || (Packages.owner(String.valueOf(own)) + ".service").equals(folder)
                        || Objects.equals(folder, own));
        if (!fine) {
            events.add(SimpleConditionEvent.violated(field, field.getDescription()));
        }
    }
}
