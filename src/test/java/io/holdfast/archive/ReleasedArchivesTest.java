package io.holdfast.archive;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

/** A released version refuses any other form of a tar header, such as the one that Commons Compress writes. */
class ReleasedArchivesTest {

    @Test
    void headerIsWrittenAsTheReleaseWroteIt() throws IOException {
        var file = Path.of("src/test/resources/releases/backup-226a236.tar");
        var released = Arrays.copyOf(Files.readAllBytes(file), TarHeader.BLOCK);
        var description = ArchiveReader.read(file, (_, _, _) -> {}).description();
        long seconds = Instant.parse(description.taken()).getEpochSecond();

        var header = new TarHeader(
                ArchiveDescription.FILE, TarHeader.decode(released).bytes(), seconds);

        assertThat(header.encode()).isEqualTo(released);
    }
}
