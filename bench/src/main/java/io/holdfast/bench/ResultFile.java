package io.holdfast.bench;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;

/**
 * The results as JSON, with the settings and the machine.
 *
 * @param skipped the systems that are not installed, each with the remedy
 */
record ResultFile(
        Instant startedAt,
        RoundOptions rounds,
        NodeOptions nodes,
        MachineDescription machine,
        Map<String, String> skipped) {

    private static final JsonMapper JSON = JsonMapper.builder()
            .enable(SerializationFeature.INDENT_OUTPUT)
            .changeDefaultVisibility(it -> it.withFieldVisibility(Visibility.ANY))
            .addModule(new SimpleModule().addSerializer(double.class, new UnknownAsNull()))
            .build();

    private record Content(
            Instant startedAt,
            MachineDescription machine,
            RoundOptions settings,
            String javaOptions,
            Map<String, String> skipped,
            Results results,
            List<Ratios.Row> ratios) {}

    Path defaultPath() {
        var time = startedAt.truncatedTo(ChronoUnit.SECONDS).toString().replaceAll("[-:]", "");
        return nodes.directory.resolve("result-" + time + ".json");
    }

    Path write(Results results, Path file) throws IOException {
        Files.createDirectories(file.toAbsolutePath().resolveSibling(""));
        var content =
                new Content(startedAt, machine, rounds, nodes.javaOptions, skipped, results, Ratios.rows(results.runs));
        return Files.writeString(file, JSON.writeValueAsString(content));
    }

    /** JSON has no number for NaN. */
    private static final class UnknownAsNull extends ValueSerializer<Double> {

        @Override
        public void serialize(Double value, JsonGenerator json, SerializationContext context) {
            if (Double.isFinite(value)) {
                json.writeNumber(value);
            } else {
                json.writeNull();
            }
        }
    }
}
