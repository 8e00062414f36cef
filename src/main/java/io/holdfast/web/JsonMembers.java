package io.holdfast.web;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.stream.Stream;

/** Derives the field names of a JSON body from the record type that it is parsed into. */
public final class JsonMembers {

    private JsonMembers() {}

    public static Stream<String> of(Class<?> body) {
        return Arrays.stream(body.getRecordComponents())
                .flatMap(member -> member.getAccessor().isAnnotationPresent(JsonUnwrapped.class)
                        ? of(member.getType())
                        : Stream.of(name(member)));
    }

    public static String name(RecordComponent member) {
        var json = member.getAccessor().getAnnotation(JsonProperty.class);
        return json == null ? member.getName() : json.value();
    }
}
