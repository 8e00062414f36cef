package io.holdfast.startup;

import io.holdfast.core.NearestName;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.origin.OriginLookup;
import org.springframework.boot.origin.TextResourceOrigin;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/**
 * Finds settings that Spring would ignore or misread. In files and on the command line, every unknown {@code holdfast.*}
 * is an error. Environment variables and system properties are shared with other programs, so only a name that is
 * close to a known one is an error there.
 */
final class PropertyCheck {

    /**
     * @param errors settings that are certainly wrong
     * @param warnings settings that may be wrong, such as environment variables that may be meant for another program
     */
    record Findings(List<String> errors, List<String> warnings) {}

    /** The variables of the launcher, the command line and the image, and those that Kubernetes sets for a service. */
    private static final Pattern OTHER_VARIABLES =
            Pattern.compile("HOLDFAST_(URL|KEY|CA|JAR|JAVA_OPTS|HTTP_BASE|PEER_BASE|UP_SECONDS|DOWN_SECONDS|NODE_HOST"
                    + "|JAVA_HOME|DISPOSABLE_CACHE|CLI_ARCHIVE"
                    + "|LOCK|TOKEN|SESSION|(\\w+_)?(SERVICE_HOST|SERVICE_PORT\\w*|PORT(_\\d\\w*)?))");

    private static final Pattern INDEX = Pattern.compile("(\\[\\d+]|_\\d+_?)$");

    private final KnownProperties known;

    PropertyCheck(KnownProperties known) {
        this.known = known;
    }

    Findings check(ConfigurableEnvironment environment) {
        var findings = new Findings(new ArrayList<>(), new ArrayList<>());
        for (var source : environment.getPropertySources()) {
            if (source instanceof EnumerablePropertySource<?> listed
                    && !known.names().isEmpty()) {
                for (var name : listed.getPropertyNames()) {
                    check(listed, name, findings);
                }
            }
        }
        findings.errors().addAll(UnusedCredentialCheck.errors(environment));
        findings.errors().addAll(RedisUrlCheck.errors(environment));
        findings.warnings().addAll(RedisUrlCheck.warnings(environment));
        return findings;
    }

    private void check(EnumerablePropertySource<?> source, String name, Findings findings) {
        boolean isVariable = source instanceof SystemEnvironmentPropertySource;
        var property = INDEX.matcher(name).replaceFirst("");
        // The cheap test comes first: nearly all names belong to other programs.
        if (!startsLikeOurs(property) || isInMap(name, isVariable)) {
            return;
        }
        var nearest = NearestName.of(property, known.names());
        if (nearest != null
                && binds(property, nearest, isVariable)
                && (property.equals(name) || known.isList(nearest))) {
            checkText(source, name, nearest, findings);
            return;
        }
        if (isVariable && OTHER_VARIABLES.matcher(name).matches()) {
            return;
        }
        var unknown = "there is no setting " + name;
        if (nearest != null) {
            findings.errors().add(unknown + "; did you mean " + (isVariable ? variable(nearest) : nearest) + "?");
        } else if (isVariable) {
            if (name.startsWith("HOLDFAST_")) {
                findings.warnings().add(unknown + ", so this environment variable has no effect");
            }
        } else if (name.startsWith(KnownProperties.PREFIX)
                && !source.getName().equals(StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME)
                && !isEmptySection(source, name)) {
            findings.errors().add(unknown + hint(name));
        }
    }

    /** The metadata does not describe the entries of a map; the class that binds it checks them. */
    private boolean isInMap(String name, boolean isVariable) {
        var adapted = ConfigurationPropertyName.adapt(name, isVariable ? '_' : '.');
        return known.names().stream()
                .filter(known::isMap)
                .anyMatch(map -> ConfigurationPropertyName.of(map).isAncestorOf(adapted));
    }

    private static boolean startsLikeOurs(String name) {
        return NearestName.of(name.split("[._]", 2)[0], List.of("holdfast")) != null;
    }

    /** Whether Spring binds the name to the property. */
    private static boolean binds(String name, String property, boolean isVariable) {
        if (isVariable
                && (name.equalsIgnoreCase(variable(property))
                        || name.equalsIgnoreCase(variable(property.replace("-", ""))))) {
            return true;
        }
        return ConfigurationPropertyName.adapt(name, '.').equals(ConfigurationPropertyName.of(property));
    }

    private static String variable(String property) {
        return property.toUpperCase(Locale.ROOT).replaceAll("[.-]", "_");
    }

    /** A YAML key whose settings are all commented out has an empty value. */
    private boolean isEmptySection(EnumerablePropertySource<?> source, String name) {
        var value = source.getProperty(name);
        return (value == null || value.toString().isEmpty())
                && known.names().stream().anyMatch(property -> property.startsWith(name + '.'));
    }

    /** Suggests settings with the same last segment, in case the setting is in the wrong section. */
    private String hint(String name) {
        var last = name.substring(name.lastIndexOf('.'));
        var alike = known.names().stream()
                .filter(property -> property.endsWith(last))
                .sorted()
                .toList();
        return alike.isEmpty()
                ? "; docs/reference/configuration.md lists the settings"
                : "; did you mean " + String.join(" or ", alike) + "?";
    }

    /** YAML reads an unquoted 010 as the number 8, and no as false. */
    private void checkText(EnumerablePropertySource<?> source, String name, String property, Findings findings) {
        var value = source.getProperty(name);
        if (known.isText(property)
                && (value instanceof Number || value instanceof Boolean)
                && OriginLookup.getOrigin(source, name) instanceof TextResourceOrigin origin) {
            var written = wordAt(origin);
            if (written != null && !written.equals(value.toString())) {
                findings.errors()
                        .add("YAML reads " + name
                                + " as a number or a boolean, which changes its text; put it in quotes");
            }
        }
    }

    private static @Nullable String wordAt(TextResourceOrigin origin) {
        var resource = origin.getResource();
        var location = origin.getLocation();
        if (resource == null || location == null) {
            return null;
        }
        try {
            return resource.getContentAsString(StandardCharsets.UTF_8)
                    .lines()
                    .skip(location.getLine())
                    .findFirst()
                    .filter(line -> location.getColumn() < line.length())
                    .map(line -> line.substring(location.getColumn()).split("[\\s,}]", 2)[0])
                    .orElse(null);
        } catch (IOException _) {
            return null;
        }
    }
}
