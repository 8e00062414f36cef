package io.holdfast.web.openapi;

import static java.util.Objects.requireNonNull;

import io.holdfast.web.ProblemType;
import io.holdfast.web.event.EventReader;
import io.holdfast.web.event.EventStreams;
import java.lang.reflect.Field;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.context.annotation.ClassPathScanningCandidateComponentProvider;
import org.springframework.util.ClassUtils;

/** Finds kinds of problems by their codes. They are constants of the classes named {@code *Problems}, and of a few others. */
final class ProblemCatalog {

    private static final List<Class<?>> SHARED = List.of(ProblemType.class, EventReader.class, EventStreams.class);

    private final Map<String, ProblemType> types;

    ProblemCatalog() {
        types = Stream.concat(SHARED.stream(), problemClasses())
                .flatMap(type -> Arrays.stream(type.getDeclaredFields()))
                .filter(field -> field.getType() == ProblemType.class)
                .map(ProblemCatalog::valueOf)
                .collect(Collectors.toMap(ProblemType::code, Function.identity()));
    }

    private static Stream<Class<?>> problemClasses() {
        var scanner = new ClassPathScanningCandidateComponentProvider(false);
        scanner.setResourcePattern("**/*Problems.class");
        scanner.addIncludeFilter((_, _) -> true);
        return scanner.findCandidateComponents("io.holdfast").stream()
                .map(found -> ClassUtils.resolveClassName(
                        requireNonNull(found.getBeanClassName()), ProblemCatalog.class.getClassLoader()));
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
