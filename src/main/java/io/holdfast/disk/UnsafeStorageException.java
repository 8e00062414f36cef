package io.holdfast.disk;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when the files of this node are damaged and starting with them could lose acknowledged data. The message
 * names the file and the command that recovers the node; the process exits with the exit code for refused storage.
 */
public final class UnsafeStorageException extends RuntimeException {

    private static final long serialVersionUID = 1;

    public UnsafeStorageException(String message) {
        super(message);
    }

    public UnsafeStorageException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
