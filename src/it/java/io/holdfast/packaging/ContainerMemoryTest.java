package io.holdfast.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how the container's start script divides the available memory. */
@DisabledOnOs(OS.WINDOWS)
class ContainerMemoryTest {

    private static String optionsFor(String bytes) throws Exception {
        var process = new ProcessBuilder("sh", "docker/memory", bytes)
                .redirectErrorStream(true)
                .start();
        var options = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(options).isZero();
        return options.trim();
    }

    /**
     * Sizes are in MiB. The remainder holds classes, code, buffers and RocksDB, which hardly depend on the heap size.
     */
    @ParameterizedTest
    @CsvSource({"512, 204", "768, 384", "1024, 614", "4096, 2457"})
    void heapLeavesRoomForOffHeapMemory(long container, long heap) throws Exception {
        var heapOption = Pattern.compile("-Xmx(\\d+)m").matcher(optionsFor(Long.toString(container << 20)));

        assertThat(heapOption.find()).isTrue();
        assertThat(Long.parseLong(heapOption.group(1))).isEqualTo(heap);
    }

    @ParameterizedTest
    @CsvSource({"max", "9223372036854771712"})
    void withoutALimitTheHeapIsAShareOfMachineMemory(String limit) throws Exception {
        assertThat(optionsFor(limit)).isEqualTo("-XX:MaxRAMPercentage=60");
    }

    @Test
    void jvmAcceptsTheMemoryOptions() throws Exception {
        var command = new java.util.ArrayList<String>();
        command.add(ProcessHandle.current().info().command().orElseThrow());
        command.addAll(java.util.List.of(optionsFor(Long.toString(768L << 20)).split(" ")));
        command.add("-version");

        assertThat(new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .start()
                        .waitFor())
                .isZero();
    }
}
