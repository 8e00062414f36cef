package io.holdfast.web.event;

import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** An event as the API shows it: its type, the name of the resource, and further fields. */
public final class ApiEvent {

    private final String type;
    private final String name;
    private final Map<String, Object> fields = new LinkedHashMap<>();

    private ApiEvent(String type, String name) {
        this.type = type;
        this.name = name;
    }

    /**
     * @param type the type of the event, such as lock.granted
     * @param name the name of the resource, by which clients filter
     */
    public static ApiEvent of(String type, String name) {
        return new ApiEvent(type, name);
    }

    /** Adds a field, unless its value is null. */
    public ApiEvent with(String field, @Nullable Object value) {
        if (value != null) {
            fields.put(field, value);
        }
        return this;
    }

    String type() {
        return type;
    }

    String name() {
        return name;
    }

    Map<String, Object> fields() {
        return fields;
    }

    boolean isOfSessionItself() {
        return type.startsWith("session.");
    }

    /** The session that the event concerns; empty if there is none. */
    String session() {
        return isOfSessionItself() ? name : fields.getOrDefault("session", "").toString();
    }
}
