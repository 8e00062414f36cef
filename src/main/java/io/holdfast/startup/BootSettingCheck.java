package io.holdfast.startup;

import io.holdfast.diagnosis.Finding;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * Finds the settings of Spring Boot and springdoc that break a guarantee of a node. Those that can lose or corrupt
 * data are errors. The others are warnings, because an installation may rely on them.
 */
final class BootSettingCheck {

    /**
     * @param names matches the names of properties, in lower case and without separators
     * @param safe matches the values that break nothing
     */
    private record Rule(Pattern names, Pattern safe, String effect, boolean isFatal) {}

    private static final String NO_VALUE = "";
    private static final String JSON = "can change the JSON of the API";
    private static final String IGNORES_INPUT = "ignores parts of requests, such as the filter of a purge";
    private static final String PATHS = "breaks the paths of the API";
    private static final String PROBES = "disables or changes the probes /livez and /readyz";

    /** The first rule that matches a name applies. */
    private static final List<Rule> RULES = List.of(
            rule("spring.threads.virtual.enabled", "true", "lets waiting requests block all others"),
            rule("server.shutdown", "graceful", "aborts requests at shutdown"),
            rule("spring.main.register-shutdown-hook", "true", "stops the node without a transfer of leadership"),
            rule("spring.mvc.servlet.path", "/?", PATHS + ", unlike server.servlet.context-path"),
            rule("spring.mvc.apiversion.*", NO_VALUE, PATHS),
            fatal("server.tomcat.uri-encoding", "utf-?8", "corrupts names that are not ASCII"),
            rule("spring.web.error.path", "/error", "replaces some problem responses"),
            fatal("spring.mvc.(formcontent|hiddenmethod).filter.enabled", "false", "discards request bodies"),
            rule("spring.servlet.multipart.enabled", "false", "can consume request bodies"),
            rule("spring.jackson.(serialization.indent-output|time-zone|locale|date-format)", ".*", JSON),
            fatal("spring.jackson.deserialization.fail-on-unknown-properties", "true", IGNORES_INPUT),
            rule("spring.jackson.mapper.allow-coercion-of-scalars", "false", JSON),
            rule("spring.jackson.mapper.accept-case-insensitive-enums", "true", JSON),
            fatal("spring.jackson.read.strict-duplicate-detection", "true", IGNORES_INPUT),
            rule("spring.jackson.factory.constraints.read.max-nesting-depth", "32", JSON),
            rule("spring.jackson.*", NO_VALUE, JSON),
            rule("management.server.port", "[^-]*", PROBES),
            rule("management.endpoints.web.exposure.include", "|.*(health|[*]).*", PROBES),
            rule("management.endpoints.web.exposure.exclude", "(?!.*(health|[*])).*", PROBES),
            rule("management.endpoint.health.(access|enabled)", "(?!none|false).*", PROBES),
            rule("management.endpoints.(access.*|enabled-by-default)", "(?!none|false).*", PROBES),
            rule("management.endpoint.health.(status.*|group.(live|readi)ness.(status.*|exclude))", NO_VALUE, PROBES),
            rule("management.endpoint.health.group.liveness.include", "(?!.*raft).*engine.*", PROBES),
            rule("management.endpoint.health.group.readiness.include", ".*(raft|[*]).*", PROBES),
            rule("management.endpoint.health.group.(live|readi)ness.additional-path", "server:/(live|ready)z", PROBES),
            rule("management.metrics.enable.(all|holdfast)", "true", "disables findings and alerts"),
            rule("springdoc.use-management-port", "false", "separates Swagger UI from the API"),
            rule("springdoc.use-fqn", "false", "renames the schemas of the API document"));

    private BootSettingCheck() {}

    /** @param names may contain alternatives in parentheses, and an asterisk for any text */
    private static Rule rule(String names, String safe, String effect) {
        return new Rule(
                Pattern.compile(withoutSeparators(names).replace("*", ".*")),
                Pattern.compile(safe, Pattern.CASE_INSENSITIVE),
                effect,
                false);
    }

    private static Rule fatal(String names, String safe, String effect) {
        var rule = rule(names, safe, effect);
        return new Rule(rule.names(), rule.safe(), effect, true);
    }

    /** An environment variable has the same separator for dots and dashes. */
    private static String withoutSeparators(String name) {
        return name.replace(".", "").replace("-", "");
    }

    /** Returns a message with the remedy for each such setting. */
    static PropertyCheck.Findings check(ConfigurableEnvironment environment) {
        var binder = Binder.get(environment);
        var findings = new PropertyCheck.Findings(new ArrayList<>(), new ArrayList<>());
        names(environment)
                .forEach((plain, name) -> RULES.stream()
                        .filter(rule -> rule.names().matcher(plain).matches())
                        .findFirst()
                        .ifPresent(rule -> {
                            var value = String.join(
                                    ",",
                                    binder.bind(name, Bindable.listOf(String.class))
                                            .orElseGet(List::of));
                            if (!rule.safe().matcher(value).matches()) {
                                var messages = rule.isFatal() ? findings.errors() : findings.warnings();
                                messages.add(Finding.BOOT_SETTING
                                        + "%s=%s %s; remove it".formatted(name, value, rule.effect()));
                            }
                        }));
        return findings;
    }

    /** The name of each property in the source that takes precedence, by its form without separators. */
    private static Map<String, ConfigurationPropertyName> names(ConfigurableEnvironment environment) {
        var names = new TreeMap<String, ConfigurationPropertyName>();
        for (var source : ConfigurationPropertySources.get(environment)) {
            if (source instanceof IterableConfigurationPropertySource listed) {
                listed.stream()
                        .map(name -> name.isLastElementIndexed() ? name.getParent() : name)
                        .forEach(name -> names.putIfAbsent(withoutSeparators(name.toString()), name));
            }
        }
        // The endpoint's own setting overrides the default of all endpoints.
        if (names.containsKey("managementendpointhealthaccess")
                || names.containsKey("managementendpointhealthenabled")) {
            names.remove("managementendpointsaccessdefault");
            names.remove("managementendpointsenabledbydefault");
        }
        return names;
    }
}
