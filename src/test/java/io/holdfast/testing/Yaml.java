package io.holdfast.testing;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.StreamSupport;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.constructor.SafeConstructor;

/** A YAML value that is queried with paths such as {@code spec.template.spec.containers[0].image}. */
public record Yaml(Object value) {

    /** Parses all YAML documents in the text. */
    public static List<Yaml> parse(String text) {
        var reader = new org.yaml.snakeyaml.Yaml(new SafeConstructor(new LoaderOptions()));
        return StreamSupport.stream(reader.loadAll(text).spliterator(), false)
                .filter(Objects::nonNull)
                .map(Yaml::new)
                .toList();
    }

    public Yaml at(String path) {
        Object at = value;
        for (String step : path.replace("[", ".").replace("]", "").split("\\.")) {
            at = at instanceof List<?> list
                    ? list.get(Integer.parseInt(step))
                    : at instanceof Map<?, ?> map ? map.get(step) : null;
        }
        return new Yaml(at);
    }

    /** Returns the value of a single key; dots in the key are not treated as path separators. */
    public Yaml key(String key) {
        return new Yaml(asMap().get(key));
    }

    public boolean isThere() {
        return value != null;
    }

    public String text() {
        return String.valueOf(value);
    }

    public int number() {
        return (Integer) value;
    }

    public List<Yaml> items() {
        var items = new ArrayList<Yaml>();
        if (value instanceof List<?> list) {
            list.forEach(item -> items.add(new Yaml(item)));
        }
        return items;
    }

    @SuppressWarnings("unchecked")
    public Map<String, Object> asMap() {
        return value == null ? Map.of() : (Map<String, Object>) value;
    }
}
