package io.holdfast.client;

import java.util.List;
import java.util.Map;

/** Typed access to a JSON object. A member that is missing, null or of another type yields a default value. */
record JsonObject(Map<?, ?> members) {

    static JsonObject of(Object value) {
        return new JsonObject(value instanceof Map<?, ?> members ? members : Map.of());
    }

    String text(String name) {
        return members.get(name) instanceof String text ? text : "";
    }

    String requiredText(String name) {
        if (text(name).isEmpty()) {
            throw HoldfastException.incomplete(name, null);
        }
        return text(name);
    }

    long number(String name, long otherwise) {
        return members.get(name) instanceof Number number ? number.longValue() : otherwise;
    }

    /** Returns an unsigned number that is encoded as a string, such as a fencing token. */
    long token(String name) {
        try {
            return Long.parseUnsignedLong(text(name));
        } catch (NumberFormatException e) {
            throw HoldfastException.incomplete(name, e);
        }
    }

    List<Object> list(String name) {
        return members.get(name) instanceof List<?> items ? List.copyOf(items) : List.of();
    }

    boolean isTrue(String name) {
        return Boolean.TRUE.equals(members.get(name));
    }

    List<String> texts(String name) {
        return list(name).stream().map(Object::toString).toList();
    }

    List<JsonObject> objects(String name) {
        return list(name).stream().map(JsonObject::of).toList();
    }

    JsonObject object(String name) {
        return of(members.get(name));
    }
}
