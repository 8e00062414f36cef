package io.holdfast.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Measures how far the resident memory of a process rises, on Linux. */
public final class PeakMemory {

    private static final String RESET_PEAK = "5";

    private final Path process;
    private final long startBytes;

    /** Starts the measurement. */
    public PeakMemory(long pid) throws IOException {
        process = Path.of("/proc", Long.toString(pid));
        Files.writeString(process.resolve("clear_refs"), RESET_PEAK);
        startBytes = peakBytes();
    }

    public long riseBytes() throws IOException {
        return peakBytes() - startBytes;
    }

    private long peakBytes() throws IOException {
        return Files.readAllLines(process.resolve("status")).stream()
                .filter(line -> line.startsWith("VmHWM:"))
                .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) << 10)
                .findFirst()
                .orElseThrow();
    }
}
