package io.holdfast.bench;

import static io.holdfast.bench.FeatureInput.ENTRY;
import static io.holdfast.bench.FeatureInput.KEY;
import static io.holdfast.bench.FeatureInput.text;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The features through {@code ./holdfast}, with one process for each command. */
final class CommandLineFeatures extends LocalDriver {

    private final Endpoint node;

    CommandLineFeatures(Endpoint node) {
        this.node = node;
    }

    @Override
    @Nullable
    Operation operation(Feature feature, int size, Cleanup cleanup) throws IOException, InterruptedException {
        var name = feature.resource(size);
        return switch (feature) {
            case LOCK -> size == 1 ? () -> run("lock " + name + " -- true", "") : null;
            case MEMBERS -> () -> run("group describe " + name, "");
            case MESSAGE -> {
                run("queue create cli-" + name, "");
                yield () -> {
                    run("queue send cli-" + name, text(size));
                    run("queue receive cli-" + name + " --ack", "");
                };
            }
            case TOPIC -> () -> run("topic publish " + name, ENTRY);
            case SCHEDULES -> () -> run("schedule list " + name, "");
            case HIT -> () -> run("cache get " + name + " " + KEY, "");
            case WRITE -> () -> run("cache put " + name + " " + KEY, text(size));
            case READ_MANY -> () -> run("cache view " + name, "");
            default -> null;
        };
    }

    private void run(String arguments, String input) throws IOException, InterruptedException {
        var command = new ArrayList<>(List.of("./holdfast", "--url", node.url()));
        command.addAll(List.of(arguments.split(" ")));
        var process = new ProcessBuilder(command)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        try (var stream = process.getOutputStream()) {
            stream.write(input.getBytes(UTF_8));
        }
        var errors = new String(process.getErrorStream().readAllBytes(), UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException("holdfast " + arguments + " failed: " + errors);
        }
    }
}
