package io.holdfast.startup;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.springframework.core.io.support.PathMatchingResourcePatternResolver;
import tools.jackson.databind.json.JsonMapper;

/** The properties of Holdfast, from the configuration metadata that the build generates and editors use. */
final class KnownProperties {

    static final String PREFIX = "holdfast.";

    private static final String METADATA = "classpath*:META-INF/spring-configuration-metadata.json";

    /** Maps each property name to its type. */
    private final Map<String, String> types;

    KnownProperties(Map<String, String> types) {
        this.types = Map.copyOf(types);
    }

    /** Empty if the classes were compiled without the annotation processor. */
    static KnownProperties load() {
        var types = new TreeMap<String, String>();
        try {
            for (var metadata : new PathMatchingResourcePatternResolver().getResources(METADATA)) {
                // Most of these files belong to libraries, and parsing them would delay the start.
                var text = metadata.getContentAsString(StandardCharsets.ISO_8859_1);
                if (text.contains('"' + PREFIX)) {
                    JsonMapper.shared()
                            .readTree(text)
                            .path("properties")
                            .forEach(property -> types.put(
                                    property.path("name").asString(),
                                    property.path("type").asString("")));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + METADATA, e);
        }
        types.keySet().removeIf(name -> !name.startsWith(PREFIX));
        return new KnownProperties(types);
    }

    Set<String> names() {
        return types.keySet();
    }

    boolean isText(String name) {
        return String.class.getName().equals(types.get(name));
    }

    boolean isMap(String name) {
        return types.getOrDefault(name, "").startsWith(Map.class.getName());
    }

    boolean isList(String name) {
        return types.getOrDefault(name, "").startsWith(List.class.getName());
    }
}
