package io.holdfast.cli.process;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import io.holdfast.cli.core.CommandFailure;
import io.holdfast.cli.core.Shell;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.file.Files;
import java.nio.file.Path;

/** Shows how much of standard output the next program of a pipeline has read. Any other output counts as read. */
public final class OutputPipe {

    private static final int FILE_TYPE = 0xf000;
    private static final int FIFO = 0x1000;
    private static final int PAUSE_MILLIS_MAX = 100;

    private final boolean isPipe;
    private final FileInputStream buffer = new FileInputStream(FileDescriptor.out);

    public OutputPipe(Shell shell) throws IOException {
        isPipe = !Shell.isWindows()
                && shell.out() instanceof FileOutputStream
                && ((int) Files.getAttribute(Path.of("/dev/stdout"), "unix:mode") & FILE_TYPE) == FIFO;
    }

    public int unreadBytes() throws IOException {
        return isPipe ? buffer.available() : 0;
    }

    /** Waits until all output has been read. Ends the command if the reader has exited. */
    public void awaitRead() throws IOException, InterruptedException {
        for (int millis = 1; isPipe; millis = Math.min(2 * millis, PAUSE_MILLIS_MAX)) {
            if (isClosed()) {
                throw CommandFailure.brokenPipe();
            }
            if (unreadBytes() == 0) {
                return;
            }
            Thread.sleep(millis);
        }
    }

    /** Polls descriptor 1 for no event, so that only an error is reported. */
    private static boolean isClosed() {
        return NativeLibrary.c().call("poll", Arena.ofAuto().allocateFrom(JAVA_INT, 1, 0), 1L, 0) > 0;
    }
}
