package io.holdfast.cluster;

import java.io.IOException;
import java.io.OutputStream;
import java.util.Map;

/** Takes backups of the whole cluster. */
public interface ClusterBackup {

    /** A captured backup that has not been written yet. */
    interface Archive extends AutoCloseable {

        /**
         * Writes the archive, in constant memory.
         *
         * @param inventory a summary of its contents for operators, which a restore does not read
         */
        void writeTo(OutputStream out, Map<String, ?> inventory) throws IOException;

        default void writeTo(OutputStream out) throws IOException {
            writeTo(out, Map.of());
        }

        /** Deletes the backup's temporary files. */
        @Override
        void close();
    }

    /**
     * Takes a backup. Everything that was acknowledged before the call is in it.
     *
     * @param wallClock dates the backup, so that a restore can count the time since
     * @throws ClusterException a group has no leader, or a node with its data cannot be reached
     */
    Archive take(WallClock wallClock);
}
