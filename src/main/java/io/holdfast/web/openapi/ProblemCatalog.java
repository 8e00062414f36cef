package io.holdfast.web.openapi;

import io.holdfast.web.ProblemType;
import io.holdfast.web.WaitProblems;
import io.holdfast.web.event.EventReader;
import io.holdfast.web.event.EventStreams;
import java.lang.reflect.Field;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds kinds of problems by their codes. They are constants of the classes that report them. */
final class ProblemCatalog {

    private static final List<Class<?>> SHARED =
            List.of(ProblemType.class, WaitProblems.class, EventReader.class, EventStreams.class);

    private final Map<String, ProblemType> types;

    /** @param classes the classes that declare problem types, in addition to the shared ones */
    ProblemCatalog(Stream<Class<?>> classes) {
        types = Stream.concat(SHARED.stream(), classes)
                .flatMap(type -> Arrays.stream(type.getDeclaredFields()))
                .filter(field -> field.getType() == ProblemType.class)
                .map(ProblemCatalog::valueOf)
                .collect(Collectors.toMap(ProblemType::code, Function.identity()));
    }

    private static ProblemType valueOf(Field constant) {
        try {
            constant.setAccessible(true);
            return (ProblemType) constant.get(null);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    ProblemType get(String code) {
        var type = types.get(code);
        if (type == null) {
            throw new IllegalStateException("no class declares the problem " + code);
        }
        return type;
    }
}
