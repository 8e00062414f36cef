package io.holdfast.startup;

import io.holdfast.cluster.NodeDirectory;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ExitCodeGenerator;
import org.springframework.boot.context.config.ConfigDataException;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.validation.BindValidationException;
import org.springframework.boot.ssl.NoSuchSslBundleException;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.util.ClassUtils;
import org.springframework.validation.FieldError;
import org.yaml.snakeyaml.error.MarkedYAMLException;

/**
 * A startup failure that an operator can fix.
 *
 * @param message what is wrong and what to do, in one line
 * @param exitCode the exit code of the process
 */
public record StartFailure(String message, int exitCode) {

    /** The exit code if a setting is not valid. */
    static final int CONFIGURATION_REFUSED = 78;

    /** The exit code if this user may not read or write a file that the node needs. */
    static final int ACCESS_DENIED = 77;

    /** The exit code if a file, an address or a port may become available later. A service is then restarted. */
    static final int RESOURCE_UNAVAILABLE = 1;

    private static final Pattern SSL_BUNDLE_CLASS =
            Pattern.compile("org\\.springframework\\.boot\\.(autoconfigure\\.)?ssl\\.");

    /** A key without its PEM header, which Spring Boot takes for the name of a file. */
    private static final Pattern INLINE_KEY = Pattern.compile("[A-Za-z0-9+/=\\r\\n]{120,}");

    private static final Path SELF = Path.of("/proc/self");
    private static final String OWN_DIRECTORY =
            "create a dedicated directory for this user, and set holdfast.node.data-dir to it";

    /** Finds the cause that carries an exit code, or reports an invalid setting or an unusable file; null if there is none. */
    public static @Nullable StartFailure of(Throwable failure) {
        for (var cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof ExitCodeGenerator generator) {
                return new StartFailure(String.valueOf(cause.getMessage()), generator.getExitCode());
            }
            if (cause instanceof NoSuchSslBundleException unknown) {
                return new StartFailure(
                        unknown.getMessage() + "; define it under spring.ssl.bundle", CONFIGURATION_REFUSED);
            }
            if (cause instanceof AccessDeniedException denied) {
                return new StartFailure(explain(denied), ACCESS_DENIED);
            }
        }
        for (var cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof BindException unbound) {
                return new StartFailure(explain(unbound), CONFIGURATION_REFUSED);
            }
            if (cause instanceof MarkedYAMLException malformed) {
                return new StartFailure(explain(malformed), CONFIGURATION_REFUSED);
            }
            if (cause instanceof ConfigDataException unusable) {
                return new StartFailure(String.valueOf(unusable.getMessage()), RESOURCE_UNAVAILABLE);
            }
            if (isThrownBySslBundle(cause)) {
                var reason = String.valueOf(
                        NestedExceptionUtils.getMostSpecificCause(cause).getMessage());
                return new StartFailure(
                        "a certificate or key cannot be loaded (%s); check the files named under spring.ssl.bundle"
                                .formatted(INLINE_KEY.matcher(reason).replaceAll("...")),
                        RESOURCE_UNAVAILABLE);
            }
        }
        return null;
    }

    /** Omits the excerpt in the exception's message, which may show a secret. */
    private static String explain(MarkedYAMLException malformed) {
        return "a YAML configuration file is not valid at or before line %d (%s); write each setting once, as NAME: VALUE"
                .formatted(malformed.getProblemMark().getLine() + 1, malformed.getProblem());
    }

    /** Spring Boot has no exception type for these failures. */
    private static boolean isThrownBySslBundle(Throwable cause) {
        var frames = cause.getStackTrace();
        return frames.length > 0
                && SSL_BUNDLE_CLASS.matcher(frames[0].getClassName()).lookingAt();
    }

    private static String explain(BindException unbound) {
        var cause = NestedExceptionUtils.getMostSpecificCause(unbound);
        if (cause instanceof BindValidationException invalid) {
            return invalid.getValidationErrors().getAllErrors().stream()
                    .map(error -> unbound.getName() + (error instanceof FieldError field ? "." + field.getField() : "")
                            + " " + error.getDefaultMessage())
                    .collect(Collectors.joining("; "));
        }
        var property = unbound.getProperty();
        if (property == null) {
            return unbound.getName() + " is not valid: " + cause.getMessage();
        }
        return "%s is '%s'; set it to %s"
                .formatted(
                        property.getName(),
                        property.getValue(),
                        expected(unbound.getTarget().getType().toClass(), cause));
    }

    private static String expected(Class<?> type, Throwable cause) {
        if (type.isEnum()) {
            return "one of "
                    + Arrays.stream(type.getEnumConstants())
                            .map(constant ->
                                    constant.toString().toLowerCase(Locale.ROOT).replace('_', '-'))
                            .collect(Collectors.joining(", "));
        }
        return switch (ClassUtils.resolvePrimitiveIfNecessary(type).getSimpleName()) {
            case "Boolean" -> "true or false";
            case "Integer", "Long" -> "a whole number";
            case "Duration" -> "a duration such as 500ms, 30s or 10m";
            case "DataSize" -> "a size such as 64KB or 1GB";
            default -> "a valid value (" + cause.getMessage() + ")";
        };
    }

    /**
     * The exception may name both a directory and the inaccessible file in it. A recursive command is suggested only
     * for a node's data directory, because other paths may belong to the system.
     */
    private static String explain(AccessDeniedException denied) {
        var directory = Path.of(denied.getFile()).toAbsolutePath();
        var file = denied.getOtherFile() == null ? directory : Path.of(denied.getOtherFile());
        try {
            if (Files.notExists(file)) {
                var parent = file.getParent();
                var where = parent != null && Files.exists(parent)
                        ? ", and %s belongs to user %s".formatted(parent, id(parent))
                        : "";
                return "%s cannot be created by user %s%s: %s".formatted(file, id(SELF), where, OWN_DIRECTORY);
            }
            if (!NodeDirectory.hasData(directory)) {
                return "%s belongs to user %s, and user %s cannot use it: give this user access to it, or %s"
                        .formatted(file, id(file), id(SELF), OWN_DIRECTORY);
            }
            var attributes = Files.readAttributes(file, PosixFileAttributes.class);
            var owner = id(file);
            var self = id(SELF);
            var mode = PosixFilePermissions.toString(attributes.permissions());
            if (!owner.equals(self)) {
                return "%s belongs to user %s (%s), and this node runs as user %s: run chown -R %s %s as root"
                        .formatted(file, owner, mode, self, self, directory);
            }
            if (!attributes.permissions().contains(PosixFilePermission.OWNER_WRITE)) {
                return "%s cannot be written by its own user %s (%s): run chmod -R u+rwX %s"
                        .formatted(file, self, mode, directory);
            }
            return "access to %s is denied to its owner %s: check its security label (SELinux) and mount options"
                    .formatted(file, self);
        } catch (IOException | UnsupportedOperationException _) {
            return "%s cannot be read and written by this user: change its owner to the user that the node runs as"
                    .formatted(file);
        }
    }

    private static String id(Path file) throws IOException {
        return String.valueOf(Files.getAttribute(file, "unix:uid"));
    }
}
