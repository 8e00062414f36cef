package io.holdfast.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class NamedGaugesTest {

    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
    private final NamedGauges<Integer> gauges = new NamedGauges<>(registry, "queue");

    private double value(String meter, String... tags) {
        return registry.get(meter).tags(tags).gauge().value();
    }

    @Test
    void firstHundredNamesGetTheirOwnTagAndTheRestShareOne() {
        gauges.sum("size", "Size", "bytes", Integer::doubleValue);
        var parts = new LinkedHashMap<String, List<Integer>>();
        parts.put("empty", List.of());
        for (int i = 1; i <= 102; i++) {
            parts.put("q" + i, List.of(i));
        }

        gauges.update(parts);

        assertThat(registry.find("size").gauges()).hasSize(101);
        assertThat(value("size", "queue", "q100")).isEqualTo(100);
        assertThat(value("size", "queue", "(others)")).isEqualTo(101 + 102);
    }

    @Test
    void theValuesOfAllPartsAreCombined() {
        gauges.sums("count", "Count", "kind", Map.of("one", _ -> 1, "value", Integer::doubleValue));
        gauges.longest("age", "Age", Integer::doubleValue);

        gauges.update(Map.of("jobs", List.of(1_500, 500)));

        assertThat(value("count", "queue", "jobs", "kind", "one")).isEqualTo(2);
        assertThat(value("count", "queue", "jobs", "kind", "value")).isEqualTo(2_000);
        assertThat(value("age", "queue", "jobs")).isEqualTo(1.5);
    }

    /** A scrape during a replacement would miss the series, or fail because it sees the series twice. */
    @Test
    void updateChangesTheValueWithoutReplacingTheGauge() {
        gauges.sum("size", "Size", "bytes", Integer::doubleValue);
        gauges.update(Map.of("jobs", List.of(1)));
        var gauge = registry.get("size").gauge();

        gauges.update(Map.of("jobs", List.of(2)));

        assertThat(registry.get("size").gauge()).isSameAs(gauge);
        assertThat(gauge.value()).isEqualTo(2);
    }

    @Test
    void deletedResourceHasNoGauge() {
        gauges.sum("size", "Size", "bytes", Integer::doubleValue);
        gauges.update(Map.of("jobs", List.of(1)));

        gauges.update(Map.of());

        assertThat(registry.find("size").gauges()).isEmpty();
    }
}
