package io.holdfast.archive;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * The first file of an archive, in JSON.
 *
 * @param format the version of the archive's layout; the snapshots in it have versions of their own
 * @param cluster the name of the cluster
 * @param clusterId its id
 * @param taken when the last snapshot was taken, in ISO 8601, rounded down to seconds
 * @param dataGroups the number of its data groups
 */
public record ArchiveDescription(int format, String cluster, String clusterId, String taken, int dataGroups) {

    /** The format that this version writes and reads. */
    public static final int FORMAT = 1;

    static final String FILE = "backup.json";

    /** The maximum size of a valid description. */
    static final int BYTES_MAX = 65_536;

    private static final JsonMapper JSON = JsonMapper.builder()
            .enable(SerializationFeature.INDENT_OUTPUT)
            .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
            .enable(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES)
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .build();

    /** Only the format number, which every version can read. */
    private record Format(int format) {}

    byte[] encode() {
        return (JSON.writeValueAsString(this) + "\n").getBytes(StandardCharsets.UTF_8);
    }

    /** Adds the inventory, unless that would make the description too large to be read. */
    byte[] encode(Map<String, ?> inventory) {
        var tree = JSON.<ObjectNode>valueToTree(this).putPOJO("inventory", inventory);
        var json = (JSON.writeValueAsString(tree) + "\n").getBytes(StandardCharsets.UTF_8);
        return inventory.isEmpty() || json.length >= BYTES_MAX ? encode() : json;
    }

    static ArchiveDescription decode(byte[] json) throws DamagedArchiveException {
        try {
            int format = JSON.readValue(json, Format.class).format();
            if (format != FORMAT) {
                throw new DamagedArchiveException("its format is " + format + ", and this version reads " + FORMAT
                        + "; restore it with the version that wrote it");
            }
            return JSON.readValue(json, ArchiveDescription.class);
        } catch (JacksonException | NullPointerException e) {
            throw new DamagedArchiveException("its " + FILE + " cannot be read");
        }
    }
}
