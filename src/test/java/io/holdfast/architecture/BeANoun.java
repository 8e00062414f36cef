package io.holdfast.architecture;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import java.util.Set;

/** Requires a noun such as {@code AcquireCommands} as a class name, not a participle such as {@code Taking}. */
final class BeANoun extends ArchCondition<JavaClass> {

    /** Established technical terms that look like participles. */
    private static final Set<String> NOUNS = Set.of("Mapping", "Routing", "Paging", "Draining", "Feed", "Finding");

    BeANoun() {
        super("be called by a noun of the field, not by a participle");
    }

    @Override
    public void check(JavaClass type, ConditionEvents events) {
        var name = type.getSimpleName();
        boolean participle = name.endsWith("ing") || name.endsWith("ed");
        if (participle && NOUNS.stream().noneMatch(name::endsWith)) {
            events.add(SimpleConditionEvent.violated(type, type.getDescription()));
        }
    }
}
