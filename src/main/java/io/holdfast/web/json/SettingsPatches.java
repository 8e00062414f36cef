package io.holdfast.web.json;

import io.holdfast.web.DefinitionKind;
import io.holdfast.web.JsonMergePatch;
import io.holdfast.web.SettingsJson;
import io.swagger.v3.oas.annotations.media.Schema;
import java.util.Map;
import org.springframework.stereotype.Component;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Applies merge patches to settings, with the same result as editing their export. */
@Component
public final class SettingsPatches {
    /** The schema of a patch in the API document. */
    @Schema(
            name = "SettingsPatch",
            description = "Any of the settings that `PUT` accepts; null restores a default",
            additionalProperties = Schema.AdditionalPropertiesValue.TRUE)
    public record Body() {}

    private final SettingsJson fields;
    private final JsonMapper mapper;
    private final JsonInput input;

    SettingsPatches(SettingsJson fields, JsonMapper mapper, JsonInput input) {
        this.fields = fields;
        this.mapper = mapper;
        this.input = input;
    }

    public <S> S apply(DefinitionKind<S> kind, S current, Map<String, Object> patch) {
        JsonNode changes = mapper.valueToTree(patch);
        // Rejects unknown fields that are null, which the merge would drop.
        var unused = input.convert(changes, kind.settingsType());
        JsonNode declared = mapper.valueToTree(fields.declared(kind, current));
        return input.convert(JsonMergePatch.merge(declared, changes), kind.settingsType());
    }
}
