package io.holdfast.client;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/** Immutable named values, in the notation of the HTTP API. */
record Settings(Map<String, Object> members) {

    static final Settings NONE = new Settings(Map.of());

    Settings with(String name, Object value) {
        var changed = new LinkedHashMap<>(members);
        if (value instanceof Duration time) {
            changed.put(name, Request.duration(time));
        } else if (value instanceof Enum<?> keyword) {
            changed.put(name, keyword.name().toLowerCase(Locale.ROOT).replace('_', '-'));
        } else if (value instanceof String text) {
            changed.put(name, Utf8.requireValid(text));
        } else {
            changed.put(name, Objects.requireNonNull(value, name));
        }
        return new Settings(changed);
    }
}
