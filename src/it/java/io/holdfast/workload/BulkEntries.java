package io.holdfast.workload;

import io.holdfast.harness.RoleCluster;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;

/** Cache entries that take long to replicate over a slow link. */
public final class BulkEntries {

    /** Random, because repetitive data would be compressed. */
    private static final String VALUE = new Random(1)
            .ints(60_000, 0, 36)
            .mapToObj(digit -> Character.toString(Character.forDigit(digit, 36)))
            .collect(Collectors.joining());

    private BulkEntries() {}

    /** Writes 15 MB, which take two minutes at 1 Mbit/s. They are spread over all data groups. */
    public static void write(RoleCluster api, String node) {
        api.put(node, "/caches/bulk", Map.of());
        for (int key = 0; key < 250; key++) {
            api.put(node, "/caches/bulk/entries/k" + key, Map.of("value", VALUE));
        }
    }
}
