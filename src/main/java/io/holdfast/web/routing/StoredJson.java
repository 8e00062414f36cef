package io.holdfast.web.routing;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Parses message bodies and cache values, which were stored without being validated. */
public final class StoredJson {

    private StoredJson() {}

    /**
     * Returns the value, or null unless it can be embedded in a response. A value that a client's parser rejects would
     * make the other items of that response unreadable.
     */
    public static @Nullable JsonNode parse(JsonMapper mapper, ByteBuffer bytes) {
        try {
            var value = mapper.reader()
                    .with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                    .readTree(bytes.array(), bytes.arrayOffset() + bytes.position(), bytes.remaining());
            return isPortable(value) ? value : null;
        } catch (JacksonException _) {
            return null;
        }
    }

    private static boolean isPortable(JsonNode value) {
        if (value.isBigDecimal()) {
            long exponent =
                    value.decimalValue().precision() - 1L - value.decimalValue().scale();
            return Math.abs(exponent) <= Integer.MAX_VALUE;
        }
        if (value.isString()) {
            return JsonInput.isWhole(value.asString());
        }
        return value.isContainer()
                ? value.propertyNames().stream().allMatch(JsonInput::isWhole)
                        && value.valueStream().allMatch(StoredJson::isPortable)
                : !value.isMissingNode();
    }
}
