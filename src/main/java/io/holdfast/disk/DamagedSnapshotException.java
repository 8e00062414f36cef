package io.holdfast.disk;

import java.nio.file.Path;

/** Thrown when a snapshot file is corrupt. */
public final class DamagedSnapshotException extends RuntimeException {

    private static final long serialVersionUID = 1;

    private final String reason;

    public DamagedSnapshotException(Path file, String reason) {
        super("snapshot " + file + " is damaged: " + reason);
        this.reason = reason;
    }

    String reason() {
        return reason;
    }
}
