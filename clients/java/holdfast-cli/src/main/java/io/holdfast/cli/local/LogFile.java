package io.holdfast.cli.local;

import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/** Reads the end of a log that may be large and still growing. */
final class LogFile {

    private static final int READ_BYTES_MAX = 1 << 20;

    private final Path file;
    private long position;

    LogFile(Path file) {
        this.file = file;
    }

    /** Returns the last lines, but at most a megabyte. */
    byte[] lastLines(int count) throws IOException {
        position = Math.max(0, Files.size(file) - READ_BYTES_MAX);
        var end = appended();
        int start = end.length - 1;
        for (int lines = 0; start > 0; start--) {
            if (end[start - 1] == '\n' && ++lines == count) {
                break;
            }
        }
        return Arrays.copyOfRange(end, Math.max(0, start), end.length);
    }

    /** Returns what follows the previous read. A file that has shrunk is read from its beginning. */
    byte[] appended() throws IOException {
        try (var channel = Files.newByteChannel(file)) {
            channel.position(channel.size() < position ? 0 : position);
            var bytes = Channels.newInputStream(channel).readNBytes(READ_BYTES_MAX);
            position = channel.position();
            return bytes;
        }
    }
}
