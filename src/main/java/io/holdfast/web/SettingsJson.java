package io.holdfast.web;

import java.util.Map;
import org.springframework.stereotype.Component;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.json.JsonMapper;

/** Converts settings to the fields of a request. */
@Component
public final class SettingsJson {
    private static final TypeReference<Map<String, Object>> FIELDS = new TypeReference<>() {};

    private final JsonMapper mapper;

    SettingsJson(JsonMapper mapper) {
        this.mapper = mapper;
    }

    public Map<String, Object> all(Object settings) {
        return mapper.convertValue(settings, FIELDS);
    }

    /** The fields of {@code settings} that have another value in {@code baseline}. */
    public Map<String, Object> differing(Object settings, Object baseline) {
        var fields = all(settings);
        all(baseline).forEach(fields::remove);
        return fields;
    }

    /** The fields that a request must have to declare these settings. */
    public <S> Map<String, Object> declared(DefinitionKind<S> kind, S settings) {
        var fields = differing(settings, kind.defaults());
        fields.keySet().removeAll(kind.derived(settings));
        return fields;
    }
}
