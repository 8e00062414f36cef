package io.holdfast.web;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ExitCodeGenerator;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Settings of access control: authentication of clients, and the secret that nodes share.
 *
 * @param authentication whether every request must be authenticated
 * @param clusterSecret a secret known to all nodes and nobody else; signs forwarded requests
 * @param clusterSecretFile a file that contains it, as an alternative
 * @param trustedNetwork allows a node without authentication to accept requests from other hosts
 * @param adminKey the first admin key; create one with {@code ./holdfast keys mint}
 * @param adminKeyFile a file that contains it, as an alternative
 * @param sessionsMax the largest number of sessions of one principal
 */
@ConfigurationProperties("holdfast.security")
public record AccessProperties(
        @DefaultValue("off") Authentication authentication,
        @Nullable String clusterSecret,
        @Nullable Path clusterSecretFile,
        @DefaultValue("false") boolean trustedNetwork,
        @Nullable String adminKey,
        @Nullable Path adminKeyFile,
        @DefaultValue("10000") int sessionsMax) {

    /** Whether requests must be authenticated. */
    public enum Authentication {
        OFF,
        REQUIRED
    }

    private static final class SecretFileException extends IllegalArgumentException implements ExitCodeGenerator {

        private static final long serialVersionUID = 1L;
        private static final int RESOURCE_UNAVAILABLE = 1;
        private static final int CONFIGURATION_REFUSED = 78;

        private final int exitCode;

        private SecretFileException(String message, int exitCode) {
            super(message);
            this.exitCode = exitCode;
        }

        @Override
        public int getExitCode() {
            return exitCode;
        }
    }

    public boolean isRequired() {
        return authentication == Authentication.REQUIRED;
    }

    /** The configured value; null if there is none. */
    public @Nullable String secret() {
        return from("cluster-secret", clusterSecret, clusterSecretFile);
    }

    /** The configured value; null if there is none. */
    public @Nullable String firstKey() {
        // A byte order mark stays part of the cluster secret, which must be the same for all releases.
        var key = from("admin-key", adminKey, adminKeyFile);
        return key == null ? null : key.replace("\ufeff", "").strip();
    }

    private static @Nullable String from(String setting, @Nullable String value, @Nullable Path file) {
        if (value != null && !value.isBlank()) {
            return value.strip();
        }
        if (file == null) {
            return null;
        }
        try {
            return Files.readString(file, StandardCharsets.UTF_8).strip();
        } catch (CharacterCodingException _) {
            throw new SecretFileException(
                    file + " is binary or encoded in UTF-16; save it as UTF-8 text",
                    SecretFileException.CONFIGURATION_REFUSED);
        } catch (NoSuchFileException _) {
            // The message omits the path, which may be the secret itself.
            throw new SecretFileException(
                    "holdfast.security." + setting + "-file names no existing file; set it to the path of one",
                    SecretFileException.RESOURCE_UNAVAILABLE);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + file, e);
        }
    }

    /** Leaves out the secrets. */
    @Override
    public String toString() {
        return "AccessProperties[authentication=" + authentication + ", trustedNetwork=" + trustedNetwork + "]";
    }
}
