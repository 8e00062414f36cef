package io.holdfast.harness;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** Linux file operations that Java has no API for. */
final class SystemCalls {

    private static final int READ_ONLY = 0;

    /** {@code EXT4_IOC_SHUTDOWN}, and its flag that skips the journal flush. */
    private static final long SHUTDOWN = 0x8004587dL;

    private static final int WITHOUT_LOG_FLUSH = 2;

    /** The sync_file_range flags WAIT_BEFORE, WRITE and WAIT_AFTER. */
    private static final int WRITE_AND_WAIT = 7;

    private static final MethodHandle OPEN = function("open", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT), 2);
    private static final MethodHandle CLOSE = function("close", FunctionDescriptor.of(JAVA_INT, JAVA_INT));
    private static final MethodHandle IOCTL =
            function("ioctl", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_LONG, ADDRESS), 2);
    private static final MethodHandle SYNC_FILE_RANGE =
            function("sync_file_range", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_INT));

    private interface FileCall {

        int on(int file, Arena arena) throws Throwable;
    }

    private SystemCalls() {}

    /** Shuts down the file system at this mount point, discarding all unwritten data. */
    static void shutDown(Path mountPoint) throws IOException {
        call("shut down", mountPoint, (file, arena) -> {
            var how = arena.allocateFrom(JAVA_INT, WITHOUT_LOG_FLUSH);
            return (int) IOCTL.invokeExact(file, SHUTDOWN, how);
        });
    }

    /** Flushes only this byte range of a file to disk, as the kernel may do at any time. */
    static void writeBack(Path file, long offset, long bytes) throws IOException {
        call("write back", file, (open, _) -> (int) SYNC_FILE_RANGE.invokeExact(open, offset, bytes, WRITE_AND_WAIT));
    }

    private static void call(String what, Path path, FileCall call) throws IOException {
        try (var arena = Arena.ofConfined()) {
            int file = (int) OPEN.invokeExact(arena.allocateFrom(path.toString()), READ_ONLY);
            if (file < 0) {
                throw new NoSuchFileException(path.toString(), null, "cannot be opened");
            }
            int result;
            try {
                result = call.on(file, arena);
            } finally {
                int unused = (int) CLOSE.invokeExact(file);
            }
            if (result < 0) {
                throw new IOException("cannot " + what + " " + path);
            }
        } catch (IOException | RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        }
    }

    @SuppressWarnings("restricted")
    private static MethodHandle function(String name, FunctionDescriptor type, int... variadicFrom) {
        var linker = Linker.nativeLinker();
        MemorySegment address = linker.defaultLookup().findOrThrow(name);
        return variadicFrom.length == 0
                ? linker.downcallHandle(address, type)
                : linker.downcallHandle(address, type, Linker.Option.firstVariadicArg(variadicFrom[0]));
    }
}
