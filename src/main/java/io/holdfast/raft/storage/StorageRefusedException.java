package io.holdfast.raft.storage;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.ExitCodeGenerator;

/**
 * Thrown when the data directory is unusable or damaged and requires operator intervention. The message names the file
 * and the remedy.
 */
public final class StorageRefusedException extends RuntimeException implements ExitCodeGenerator {

    public static final int EXIT_CODE = 74;

    private static final long serialVersionUID = 1L;

    public StorageRefusedException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }

    @Override
    public int getExitCode() {
        return EXIT_CODE;
    }
}
