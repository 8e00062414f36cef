package io.holdfast.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.core.Primitive;
import io.holdfast.replica.LogEntry;
import io.holdfast.testing.Concurrent;
import io.holdfast.wire.WireTypes.Frozen;
import io.holdfast.wire.WireTypes.OneCommand;
import io.holdfast.wire.WireTypes.OneResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The released wire format must never change: each command, result and row has a golden file with a sample value as
 * text and as bytes. Run with {@code -Dholdfast.update=true} to add missing files; existing files are never
 * overwritten.
 */
@Concurrent
class GoldenBytesTest {

    private static final Path GOLDEN = Path.of("src/test/resources/golden");
    private static final boolean UPDATE = Boolean.getBoolean("holdfast.update");
    private static final int LINE_LENGTH = 64;

    private final Codec codec = new Codec(WireTypes.PRIMITIVES);

    static List<Frozen> frozen() {
        return WireTypes.frozen();
    }

    @ParameterizedTest
    @MethodSource("frozen")
    void releasedBytesAreReadAsBefore(Frozen frozen) throws IOException {
        var file = GOLDEN.resolve(frozen.file());
        addIfMissing(file, () -> {
            var value = new RandomRecords(frozen.file().hashCode()).next(frozen.type());
            return new Golden(value.toString(), codec.encodeRecord(frozen.wrap(value)));
        });
        var golden = Golden.read(file);

        var value = codec.decodeRecord(frozen.wrapper(), golden.bytes());

        assertThat(asReleased(textOf(value))).isEqualTo(asReleased(golden.text()));
        assertThat(codec.encodeRecord(value)).isEqualTo(golden.bytes());
    }

    @Test
    void aReleasedEntryIsReadAsBefore() throws IOException {
        var file = GOLDEN.resolve("entry-v" + Codec.FORMAT + ".hex");
        addIfMissing(file, () -> {
            var entry = new RandomRecords(Codec.FORMAT).next(LogEntry.class);
            return new Golden(entry.toString(), codec.encode(entry));
        });
        var golden = Golden.read(file);

        var entry = codec.decode(golden.bytes());

        assertThat(asReleased(entry.toString())).isEqualTo(golden.text());
        assertThat(codec.encode(entry)).isEqualTo(golden.bytes());
    }

    @Test
    void everyGoldenFileBelongsToAKnownType() throws IOException {
        var known = Stream.concat(
                        WireTypes.frozen().stream().map(Frozen::file), Stream.of("entry-v" + Codec.FORMAT + ".hex"))
                .toList();

        assertThat(known).doesNotHaveDuplicates();
        try (var files = Files.walk(GOLDEN)) {
            assertThat(files.filter(Files::isRegularFile)
                            .map(file -> GOLDEN.relativize(file).toString().replace('\\', '/')))
                    .isSubsetOf(known);
        }
    }

    @Test
    void everyCommandOfAFamilyHasATag() {
        for (var primitive : WireTypes.ALL) {
            assertThat(tagged(primitive)).containsExactlyInAnyOrderElementsOf(family(primitive.commandType()));
        }
    }

    private static List<Class<?>> tagged(Primitive<?, ?> primitive) {
        return primitive.commands().stream().<Class<?>>map(tag -> tag.type()).toList();
    }

    private static List<Class<?>> family(Class<?> type) {
        return !type.isSealed()
                ? type.isRecord() ? List.of(type) : List.of()
                : Arrays.stream(type.getPermittedSubclasses())
                        .flatMap(member -> family(member).stream())
                        .toList();
    }

    /** Leaves out the components that were appended after the release, provided that they have their default values. */
    private static String asReleased(String text) {
        return text.replaceAll(
                ", (revised|onlyIfAbsent|restartsStale|onePerGroup|ordered|clientCopies|prefetches|starts|coversLeases)=false|, (guardCheckedAt|sharedBy|deadExpired)=0|, lastRedrive=null|, (creator|quota)=null|, summarizes=false|, presumedPurged=0|, deduplicationMode=WINDOW|, eviction=USE, copies=ALL|, newTags=\\[]"
                        + "|, withoutRoom=\\[]|, (deletedNames|ownerSession)=null|, (sequenceMin|wallMillis)=0"
                        + "|, (extended|wasPending)=false|, (storedLevel|skipped|retryMillis|receivingEnds)=0|, (rates|topic)=null|, directions=BOTH"
                        + "|, (groupMessagesMax|refusedBytes)=0|, groupPauses=\\[]|(?<=directions=BOTH|upTo=-?\\d{1,19}), group=null"
                        + "|, subscription=null, session=null, groupConcurrency=0, rate=null, groupRate=null",
                "");
    }

    private static String textOf(Record value) {
        return switch (value) {
            case OneCommand(var command) -> command.toString();
            case OneResult(var result) -> result.toString();
            default -> value.toString();
        };
    }

    private interface Sample {

        Golden take();
    }

    private static void addIfMissing(Path file, Sample sample) throws IOException {
        if (UPDATE && Files.notExists(file)) {
            Files.createDirectories(file.getParent());
            Files.writeString(file, sample.take().format());
        }
        assertThat(file)
                .as("run the test with -Dholdfast.update=true to add it")
                .exists();
    }

    /** A value as text, and its bytes. */
    private record Golden(String text, byte[] bytes) {

        private static Golden read(Path file) throws IOException {
            var lines = Files.readAllLines(file);
            var hex = String.join("", lines.subList(1, lines.size()));
            return new Golden(lines.getFirst(), HexFormat.of().parseHex(hex));
        }

        private String format() {
            var hex = HexFormat.of().formatHex(bytes);
            return text + "\n" + hex.replaceAll("(.{" + LINE_LENGTH + "})(?=.)", "$1\n") + "\n";
        }
    }
}
