package io.holdfast.cli.definition;

import io.holdfast.cli.core.Document;
import io.holdfast.cli.core.Formats;
import io.holdfast.cli.core.Output;
import io.holdfast.cli.core.Table;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** The settings of a queue or cache, with the names and units of a request instead of those of a response. */
record ResourceSettings(Map<String, String> values) {

    private static final Set<String> STATE = Set.of("queue", "cache", "version", "birth", "warnings");
    private static final Set<String> SIZES = Set.of("bytesMax", "maxBytes");

    static ResourceSettings of(Document resource) {
        var values = valuesOf(resource);
        values.keySet().removeIf(name -> STATE.contains(name) || name.startsWith("pending"));
        return new ResourceSettings(values);
    }

    private static Map<String, String> valuesOf(Document object) {
        var values = new LinkedHashMap<String, String>();
        object.members().forEach((name, value) -> {
            if (value.has("")) {
                values.put(name.replaceFirst("(Millis|Percent)$", ""), format(name, value));
            }
        });
        return values;
    }

    private static String format(String name, Document value) {
        if (value.node().isObject()) {
            return valuesOf(value).entrySet().stream()
                    .map(member -> member.getKey() + ":" + member.getValue())
                    .collect(Collectors.joining(",", "{", "}"));
        }
        if (value.node().isArray()) {
            return "[" + value.text("*") + "]";
        }
        return name.endsWith("Millis") ? Formats.exactDuration(value.number("")) : value.text("");
    }

    void print(Output output) {
        var table = new Table();
        values.forEach((name, value) -> table.add(
                "", name, SIZES.contains(name) ? value + " (" + Formats.size(Long.parseLong(value)) + ")" : value));
        output.say("\nSettings:");
        table.print(output);
    }

    /** Returns a line for each setting that differs. */
    List<String> changesSince(ResourceSettings before) {
        var names = new LinkedHashSet<>(values.keySet());
        names.addAll(before.values.keySet());
        return names.stream()
                .filter(name -> !before.get(name).equals(get(name)))
                .map(name -> name + ": " + before.get(name) + " -> " + get(name))
                .toList();
    }

    private String get(String name) {
        return values.getOrDefault(name, "none");
    }
}
