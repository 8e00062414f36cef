package io.holdfast.archive;

import java.io.IOException;

/** Thrown when an archive is corrupt or has an unsupported format. */
public final class DamagedArchiveException extends IOException {

    private static final long serialVersionUID = 1L;

    public DamagedArchiveException(String reason) {
        super(reason);
    }
}
