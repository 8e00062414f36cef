package io.holdfast.cli.local;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.cli.core.CommandFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Adds the settings of the file {@code .env} to the environment, which takes precedence. As in a shell, the last
 * assignment wins, and variables are expanded outside single quotes. Lines for other programs are skipped.
 */
final class EnvFile {

    private static final Pattern SETTING = Pattern.compile(
            "(?:export\\s+)?((?:(?i:holdfast)[._]|JAVA_HOME|SPRING_|SERVER_|MANAGEMENT_|LOGGING_)[^\\s=:]*)(.*)",
            Pattern.DOTALL);
    private static final Pattern QUOTED = Pattern.compile("([\"'])(.*?)\\1(?:\\s+#.*)?", Pattern.DOTALL);
    private static final Pattern REFERENCE = Pattern.compile("\\$([A-Za-z_]\\w*)|\\$\\{([A-Za-z_]\\w*)}");

    private final Map<String, String> given;
    private final Map<String, String> variables;
    private final Consumer<String> warnings;
    private int number;

    private EnvFile(Map<String, String> given, Consumer<String> warnings) {
        this.given = given;
        this.variables = new HashMap<>(given);
        this.warnings = warnings;
    }

    /** Returns the environment with the settings of the file, if it exists. */
    static Map<String, String> apply(Path file, Map<String, String> environment, Consumer<String> warnings)
            throws IOException {
        if (!Files.isRegularFile(file)) {
            return environment;
        }
        var text = new String(Files.readAllBytes(file), UTF_8);
        if (text.indexOf('\0') >= 0) {
            throw CommandFailure.failed(".env is encoded in UTF-16 (the default of > in PowerShell): save it as UTF-8");
        }
        var parser = new EnvFile(environment, warnings);
        for (var line : text.replaceFirst("^\ufeff", "").split("\n")) {
            parser.read(line.strip());
        }
        return parser.variables;
    }

    private void read(String line) {
        number++;
        if (line.contains("\r")) {
            throw CommandFailure.failed(
                    ".env: line " + number + " contains a carriage return; save the file with LF or CRLF line endings");
        }
        var setting = SETTING.matcher(line);
        if (!setting.matches()) {
            return;
        }
        var name = setting.group(1);
        if (!name.matches("[A-Z0-9_]+") || !setting.group(2).startsWith("=")) {
            throw CommandFailure.failed(".env: cannot parse the setting '" + name + "' (line " + number
                    + "); use NAME=value, in upper case and without spaces around =");
        }
        var written = setting.group(2).substring(1);
        var text = unquote(name, written);
        if (given.containsKey(name)) {
            return;
        }
        if (written.startsWith("'")) {
            variables.put(name, text);
        } else if (written.startsWith("~/")) {
            var home = variables.getOrDefault("HOME", System.getProperty("user.home"));
            variables.put(name, home + expand(text.substring(1)));
        } else {
            variables.put(name, expand(text));
        }
    }

    private String unquote(String name, String written) {
        var quoted = QUOTED.matcher(written);
        if (quoted.matches()) {
            return quoted.group(2);
        }
        if (written.startsWith("\"") || written.startsWith("'")) {
            throw CommandFailure.failed(
                    ".env: the value of " + name + " (line " + number + ") lacks its closing quotation mark");
        }
        return written.replaceFirst("\\s+#.*", "");
    }

    /** A name that is not set stays, because it may be part of a password, or a placeholder for the server. */
    private String expand(String text) {
        return REFERENCE.matcher(text).replaceAll(reference -> {
            var value = variables.get(Objects.requireNonNullElse(reference.group(1), reference.group(2)));
            if (value == null) {
                warnings.accept(".env: line " + number + " names a variable that is not set, and keeps it as text;"
                        + " use single quotes if that is intended");
            }
            return Matcher.quoteReplacement(Objects.requireNonNullElse(value, reference.group()));
        });
    }
}
