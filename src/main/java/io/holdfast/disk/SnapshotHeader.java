package io.holdfast.disk;

import java.nio.ByteBuffer;

/**
 * The header of a snapshot: the log position, the time and the feature level of the state in it.
 *
 * @param format the layout of the file
 * @param index the last log entry it covers
 * @param term that entry's term
 * @param sequence the group's sequence after that entry
 * @param featureLevel the level that a node needs to read it
 * @param millis the group's cluster time
 */
public record SnapshotHeader(int format, long index, long term, long sequence, int featureLevel, long millis) {

    static final int BYTES = 2 * Integer.BYTES + 4 * Long.BYTES;

    static SnapshotHeader of(byte[] bytes) {
        var in = ByteBuffer.wrap(bytes);
        return new SnapshotHeader(in.getInt(), in.getLong(), in.getLong(), in.getLong(), in.getInt(), in.getLong());
    }

    SnapshotHeader withFeatureLevel(int level) {
        return new SnapshotHeader(format, index, term, sequence, level, millis);
    }
}
