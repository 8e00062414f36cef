package io.holdfast.security;

import io.holdfast.cluster.NodeDirectory;
import io.holdfast.web.AccessProperties;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.springframework.core.env.Environment;

/**
 * Remembers in the data directory that a node has required authentication. Without that, a start that merely lacks the
 * setting would serve the data of a secured cluster to anybody.
 */
final class AuthenticationRecord {

    private static final String FILE = "authentication-required";
    private static final String PROPERTY = "holdfast.security.authentication";

    private final Path file;
    private final boolean required;
    private final boolean explicit;

    AuthenticationRecord(Environment environment, AccessProperties access) {
        this.file = NodeDirectory.of(environment).resolve(FILE);
        this.required = access.isRequired();
        this.explicit = !environment.getProperty(PROPERTY, "").isBlank();
    }

    /** @throws UnsafeSettingException if the node previously required authentication and the property is now unset */
    void check() {
        if (!explicit && Files.exists(file)) {
            throw new UnsafeSettingException("this node previously required authentication, but " + PROPERTY
                    + " is not set now: set it to required, or to off to allow unauthenticated access to the data in "
                    + file.getParent());
        }
    }

    /** Records the current setting, if the node has a data directory. */
    void store() {
        try {
            if (!required) {
                Files.deleteIfExists(file);
            } else if (NodeDirectory.hasData(file.resolveSibling("")) && Files.notExists(file)) {
                Files.write(file, new byte[0], StandardOpenOption.CREATE, StandardOpenOption.SYNC);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot update " + file, e);
        }
    }
}
