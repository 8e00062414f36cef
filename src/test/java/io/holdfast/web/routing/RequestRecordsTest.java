package io.holdfast.web.routing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.holdfast.web.EdgeTest;
import io.holdfast.web.ProblemException;
import io.holdfast.web.RequestMemory;
import io.holdfast.web.json.JsonInput;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.servlet.mvc.method.annotation.RequestMappingHandlerMapping;

/** Every field of every request body is read without loss, or rejected. */
@EdgeTest
class RequestRecordsTest {

    private record Member(Class<?> request, RecordComponent component) {

        String name() {
            var json = component.getAccessor().getAnnotation(JsonProperty.class);
            return json == null ? component.getName() : json.value();
        }

        String json(String value) {
            return "{\"" + name() + "\":" + value + "}";
        }
    }

    private final JsonInput input;
    private final Set<Class<?>> requests = new LinkedHashSet<>();

    RequestRecordsTest(
            @Autowired JsonInput input,
            @Autowired @Qualifier("requestMappingHandlerMapping") RequestMappingHandlerMapping mapping)
            throws ClassNotFoundException {
        this.input = input;
        mapping.getHandlerMethods().values().stream()
                .flatMap(operation -> Arrays.stream(operation.getMethodParameters()))
                .filter(parameter -> parameter.hasParameterAnnotation(RequestBody.class))
                .forEach(parameter -> collect(parameter.getParameterType()));
        // Batches have several forms, which their controller distinguishes.
        collect(Class.forName("io.holdfast.queue.web.MessageParser$BatchRequest"));
    }

    private void collect(Type type) {
        if (type instanceof ParameterizedType generic) {
            Arrays.stream(generic.getActualTypeArguments()).forEach(this::collect);
        } else if (type instanceof Class<?> record && record.isRecord() && requests.add(record)) {
            Arrays.stream(record.getRecordComponents()).forEach(member -> collect(member.getGenericType()));
        }
    }

    private Stream<Member> members() {
        return requests.stream()
                .flatMap(request -> Arrays.stream(request.getRecordComponents())
                        .filter(member -> !member.getAccessor().isAnnotationPresent(JsonUnwrapped.class))
                        .map(member -> new Member(request, member)));
    }

    private Object read(Member member, String value) throws ReflectiveOperationException {
        var read = input.read(
                member.json(value).getBytes(java.nio.charset.StandardCharsets.UTF_8),
                member.request(),
                RequestMemory.UNLIMITED);
        var accessor = member.component().getAccessor();
        accessor.setAccessible(true);
        return accessor.invoke(read);
    }

    private void assertRefused(Member member, String value, String why) {
        assertThatThrownBy(() -> read(member, value))
                .as(member.json(value))
                .isInstanceOf(ProblemException.class)
                .hasMessageContaining("\"" + member.name() + "\"")
                .hasMessageContaining(why);
    }

    @Test
    void requestRecordsAreFound() {
        assertThat(requests).hasSizeGreaterThan(30);
        assertThat(members().map(member -> member.component().getType().getSimpleName()))
                .as("other numbers have no reader that keeps their fraction")
                .doesNotContain("int", "long", "double", "Double", "float", "Float", "Short", "Byte");
    }

    @TestFactory
    Stream<DynamicTest> integerFieldsRejectFractions() {
        return members()
                .filter(member ->
                        Number.class.isAssignableFrom(member.component().getType()))
                .map(member -> DynamicTest.dynamicTest(member.toString(), () -> {
                    assertRefused(member, "1.5", "must be a whole number");
                    assertRefused(member, "1e-1", "must be a whole number");
                    assertRefused(member, "99999999999999999999", "must be a whole number");
                    assertRefused(member, "\"1.5\"", "must be a whole number");
                    assertRefused(member, "\"\"", "must be a whole number");
                    assertRefused(member, "true", "must be a whole number");
                    assertThat(read(member, "\"17\"")).hasToString("17");
                    assertThat(read(member, "2.0")).hasToString("2");
                    assertThat(read(member, "1e3")).hasToString("1000");
                    assertThat(read(member, "-7")).hasToString("-7");
                }));
    }

    @TestFactory
    Stream<DynamicTest> enumFieldsAcceptOnlyNames() {
        return members()
                .filter(member -> member.component().getType().isEnum())
                .map(member -> DynamicTest.dynamicTest(member.toString(), () -> {
                    var last = Arrays.asList(member.component().getType().getEnumConstants())
                            .getLast();
                    assertRefused(member, "0", "must be one of");
                    assertRefused(member, "\"0\"", "must be one of");
                    assertRefused(member, "\"\"", "must be one of");
                    assertThat(read(member, "\"" + last + "\"")).isEqualTo(last);
                    assertThat(read(member, "\"" + last.toString().toLowerCase(Locale.ROOT) + "\""))
                            .isEqualTo(last);
                }));
    }

    @TestFactory
    Stream<DynamicTest> textFieldsRejectUnpairedSurrogates() {
        return members()
                .filter(member -> member.component().getType() == String.class)
                .map(member -> DynamicTest.dynamicTest(member.toString(), () -> {
                    assertRefused(member, "\"a\\ud83d\"", "has half a surrogate pair");
                    assertRefused(member, "\"\\uDE00\"", "has half a surrogate pair");
                    assertThat(read(member, "\"\\ud83d\\ude00\"")).isEqualTo("😀");
                }));
    }
}
