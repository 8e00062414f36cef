package io.holdfast.bench;

import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** One running node of each system. */
final class FeatureServers {

    private static final Map<String, String> SCHEMES =
            Map.of(HoldfastServer.NAME, "http", "redis", "redis", "rabbitmq", "amqp");

    private final Map<String, Cluster> clusters = new LinkedHashMap<>();

    FeatureServers(List<Contender> systems, NodeOptions options, Cleanup cleanup)
            throws IOException, InterruptedException {
        for (var system : systems) {
            var nodes = cleanup.add(new Nodes(options, system.name(), 1));
            Runtime.getRuntime().addShutdownHook(new Thread(nodes::close));
            clusters.put(system.name(), system.start(nodes));
        }
    }

    boolean has(@Nullable String system) {
        return clusters.containsKey(system);
    }

    Endpoint node(String system) {
        return Objects.requireNonNull(clusters.get(system)).endpoints().getFirst();
    }

    /** The addresses for other programs, such as {@code REDIS_URL}. */
    Map<String, String> environment() {
        var urls = new HashMap<String, String>();
        for (var system : clusters.keySet()) {
            urls.put(
                    system.toUpperCase(Locale.ROOT) + "_URL",
                    SCHEMES.get(system) + "://" + node(system).authority());
        }
        return urls;
    }

    String versions() {
        return clusters.entrySet().stream()
                .map(it -> ReportText.product(it.getKey()) + " "
                        + it.getValue().version().strip())
                .collect(Collectors.joining(", "));
    }
}
