package io.holdfast.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.core.FencingToken;
import io.holdfast.core.IdempotencyKey;
import io.holdfast.core.ImplicitSession;
import io.holdfast.core.Owner;
import io.holdfast.core.Payload;
import io.holdfast.core.RemoteQuery;
import io.holdfast.core.RemoteQueryResult;
import io.holdfast.core.Request;
import io.holdfast.core.Result;
import io.holdfast.core.SessionId;
import io.holdfast.lock.LockCommand.Acquire;
import io.holdfast.lock.LockCommand.Release;
import io.holdfast.lock.LockMode;
import io.holdfast.lock.LockName;
import io.holdfast.lock.LockResult;
import io.holdfast.replica.LogEntry;
import io.holdfast.testing.Concurrent;
import io.holdfast.testing.Randomized;
import io.holdfast.testing.Seeds;
import io.holdfast.testing.counter.CounterPrimitive;
import io.holdfast.testing.counter.CounterQuery;
import io.holdfast.testing.counter.CounterQueryResult;
import io.holdfast.wire.WireTypes.Frozen;
import io.holdfast.wire.WireTypes.OneCommand;
import io.holdfast.wire.WireTypes.OneResult;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Randomized
@Concurrent
class CodecTest {

    private static final Seeds SEEDS = Seeds.count(1).from(20_260_711);
    private static final int DRAWS = Seeds.count(8).thorough(100).soak(20_000).draws();

    private static final SessionId ALICE = new SessionId(0x0123456789abcdefL, -2);
    private static final LockName PRINTER = new LockName("printer");
    private static final Acquire ACQUIRE = new Acquire(PRINTER, new Owner(ALICE, "alice"), LockMode.X, 30_000, 0);
    private static final Request REQUEST =
            new Request(new IdempotencyKey("", "k-1"), -7, new ImplicitSession(ALICE, "alice", 30_000), ACQUIRE);
    private static final LogEntry ENTRY = new LogEntry(
            1_000,
            List.of(REQUEST, new Request(null, 0, null, new Release(PRINTER, ALICE, null, new FencingToken(17), 1))));

    private final Codec codec = new Codec(WireTypes.PRIMITIVES);

    static List<Frozen> frozen() {
        return WireTypes.frozen();
    }

    @ParameterizedTest
    @MethodSource("frozen")
    void recordsRoundTrip(Frozen frozen) {
        SEEDS.forEach(seed -> {
            var random = new RandomRecords(seed);

            for (int i = 0; i < DRAWS; i++) {
                var value = frozen.wrap(random.next(frozen.type()));

                assertThat(codec.decodeRecord(frozen.wrapper(), codec.encodeRecord(value)))
                        .isEqualTo(value);
            }
        });
    }

    @Test
    void entryRoundTrips() {
        assertThat(codec.decode(codec.encode(ENTRY))).isEqualTo(ENTRY);
        assertThat(codec.decode(ByteBuffer.wrap(codec.encode(ENTRY)).asReadOnlyBuffer()))
                .isEqualTo(ENTRY);
    }

    @Test
    void randomEntriesRoundTrip() {
        SEEDS.forEach(seed -> {
            var random = new RandomRecords(seed);

            for (int i = 0; i < DRAWS; i++) {
                var entry = random.next(LogEntry.class);

                assertThat(codec.decode(codec.encode(entry))).isEqualTo(entry);
            }
        });
    }

    @Test
    void emptyEntryRoundTrips() {
        var tick = new LogEntry(5, List.of());

        assertThat(codec.decode(codec.encode(tick))).isEqualTo(tick);
    }

    @Test
    void preEncodedRequestsProduceTheSameEntry() {
        var encoded = ENTRY.requests().stream().map(codec::encodeRequest).toList();

        assertThat(codec.entryOf(ENTRY.millis(), 0, encoded)).isEqualTo(codec.encode(ENTRY));
    }

    @Test
    void anEntryBeyondTheSizeLimitIsNeitherWrittenNorRead() {
        var tooLarge = List.of(new byte[Codec.ENTRY_BYTES_MAX]);

        assertThatIllegalArgumentException().isThrownBy(() -> codec.entryOf(1, 0, tooLarge));
        assertUnreadable(new byte[Codec.ENTRY_BYTES_MAX + 1], "at most");
    }

    @Test
    void unicodeTextRoundTrips() {
        for (var name : List.of("Grüße", "列", "🔒", "a\u0000b", "x".repeat(255), "é".repeat(200))) {
            var owner = new Owner(ALICE, name);

            assertThat(codec.decodeRecord(Owner.class, codec.encodeRecord(owner)))
                    .isEqualTo(owner);
        }
    }

    @Test
    void longTextRoundTrips() {
        record Message(String text) {}

        for (int length : List.of(3_995, 4_000, 100_000)) {
            for (var letter : List.of("x", "é", "🔒")) {
                var message = new Message(letter.repeat(length));

                assertThat(codec.decodeRecord(Message.class, codec.encodeRecord(message)))
                        .isEqualTo(message);
            }
        }
    }

    @Test
    void unpairedSurrogateIsRejected() {
        for (var name : List.of("\ud800", "a\udc00b", "\ud83d\ud83d")) {
            assertThatIllegalArgumentException().isThrownBy(() -> codec.encodeRecord(new Owner(ALICE, name)));
        }
    }

    @Test
    void truncatedInputIsRejected() {
        var bytes = codec.encode(ENTRY);

        for (int length = 0; length < bytes.length; length++) {
            assertUnreadable(Arrays.copyOf(bytes, length), "");
        }
    }

    @ParameterizedTest
    @MethodSource("frozen")
    void truncatedRecordIsRejected(Frozen frozen) {
        SEEDS.forEach(seed -> {
            var bytes = codec.encodeRecord(frozen.wrap(new RandomRecords(seed).next(frozen.type())));

            for (int length = 0; length < bytes.length; length++) {
                var part = Arrays.copyOf(bytes, length);
                assertThatThrownBy(() -> codec.decodeRecord(frozen.wrapper(), part))
                        .isInstanceOf(UnreadableEntryException.class);
            }
        });
    }

    @Test
    void flippedBitYieldsADifferentEntryOrADecodingError() {
        SEEDS.forEach(seed -> {
            var random = new RandomRecords(seed);
            var entries = Stream.concat(
                            Stream.of(ENTRY), IntStream.range(0, DRAWS / 4).mapToObj(_ -> random.next(LogEntry.class)))
                    .toList();

            for (var entry : entries) {
                var bytes = codec.encode(entry);
                for (int bit = 0; bit < bytes.length * 8; bit++) {
                    bytes[bit / 8] ^= (byte) (1 << bit % 8);
                    var read = readOrNull(bytes);
                    if (read != null) {
                        assertThat(codec.decode(codec.encode(read))).isEqualTo(read);
                    }
                    bytes[bit / 8] ^= (byte) (1 << bit % 8);
                }
            }
        });
    }

    private @Nullable LogEntry readOrNull(byte[] bytes) {
        try {
            return codec.decode(bytes);
        } catch (UnreadableEntryException e) {
            return null;
        }
    }

    @Test
    void unknownFormatIsRejected() {
        var bytes = codec.encode(ENTRY);
        bytes[0] = Codec.DATED_FORMAT + 1;

        assertUnreadable(bytes, "format 3");
    }

    @Test
    void datedEntryHasItsWallClockTimeAfterItsClusterTime() {
        var entry = new LogEntry(5, List.of(), 1_800_000_000_000L);
        var bytes = HexFormat.of().parseHex("02051b000001a3185c500000");

        assertThat(codec.encode(entry)).isEqualTo(bytes);
        assertThat(codec.decode(bytes)).isEqualTo(entry);
    }

    @Test
    void trailingBytesAreRejected() {
        var bytes = codec.encode(ENTRY);

        assertUnreadable(Arrays.copyOf(bytes, bytes.length + 1), "the end was expected");
    }

    @Test
    void unknownTagsAreRejected() {
        assertThat(commandOf("84" + "01" + "04" + "01" + "00")).contains("surplus components");
        assertThat(commandOf("85" + "17" + "04" + "01" + "00" + "820000")).contains("primitive 23");
        assertThat(commandOf("85" + "01" + "17" + "01" + "00" + "820000")).contains("number 23");
        assertThat(commandOf("85" + "01" + "04" + "02" + "00" + "820000")).contains("version 2");
        assertThat(commandOf("85" + "20" + "04" + "01" + "00" + "820000")).contains("primitive -1");
        assertThat(commandOf("85" + "01" + "190104" + "01" + "00" + "820000")).contains("number 260");
        assertThat(commandOf("86" + "01" + "04" + "01" + "00" + "820000" + "00"))
                .contains("surplus components");
    }

    @Test
    void unsupportedCborIsRejected() {
        assertThat(commandOf("9f" + "01" + "04" + "01" + "00" + "820000" + "ff"))
                .contains("length is missing");
        assertThat(commandOf("85" + "01" + "04" + "01" + "c100" + "820000")).contains("tags");
        assertThat(commandOf("85" + "01" + "04" + "01" + "fb3ff0000000000000" + "820000"))
                .contains("a number");
        assertThat(commandOf("85" + "01" + "04" + "01" + "1bffffffffffffffff" + "820000"))
                .contains("out of range");
        assertThat(commandOf("85" + "01" + "04" + "01" + "f6" + "820000")).contains("a number");
        assertThat(commandOf("a0")).contains("an array");
    }

    private String commandOf(String hex) {
        try {
            return "read: "
                    + codec.decodeRecord(OneCommand.class, HexFormat.of().parseHex(hex));
        } catch (UnreadableEntryException e) {
            return String.valueOf(e.getMessage());
        }
    }

    @Test
    void recordWithInvalidValuesIsRejected() {
        var bytes = codec.encodeRecord(new OneCommand(ACQUIRE));
        int waitMillis = HexFormat.of().formatHex(bytes).indexOf("197530") / 2;
        bytes[waitMillis] = 0x39; // negate the number

        assertThatThrownBy(() -> codec.decodeRecord(OneCommand.class, bytes))
                .isInstanceOf(UnreadableEntryException.class)
                .hasMessageContaining("wait must be between");
    }

    @Test
    void unknownEnumConstantIsRejected() {
        record Held(LockMode mode) {}

        assertThat(codec.decodeRecord(Held.class, new byte[] {1})).isEqualTo(new Held(LockMode.X));
        assertThatThrownBy(() -> codec.decodeRecord(Held.class, new byte[] {3}))
                .isInstanceOf(UnreadableEntryException.class)
                .hasMessageContaining("constant 3");
    }

    @Test
    void mapWithUnorderedKeysIsRejected() {
        record Labels(Map<String, String> labels) {}
        var labels = new Labels(Map.of("b", "2", "a", "1"));

        assertThat(HexFormat.of().formatHex(codec.encodeRecord(labels))).isEqualTo("84" + "6161613161626132");
        assertThat(codec.decodeRecord(Labels.class, codec.encodeRecord(labels))).isEqualTo(labels);
        for (var hex : List.of("84" + "6162613261616131", "84" + "6161613161616131", "83" + "616161316162")) {
            assertThatThrownBy(() ->
                            codec.decodeRecord(Labels.class, HexFormat.of().parseHex(hex)))
                    .isInstanceOf(UnreadableEntryException.class);
        }
    }

    @Test
    void bytesAndBooleansRoundTrip() {
        record Body(byte[] bytes, boolean last) {}

        var body = codec.decodeRecord(Body.class, codec.encodeRecord(new Body(new byte[] {1, 2, 3}, true)));

        assertThat(body.bytes()).containsExactly(1, 2, 3);
        assertThat(body.last()).isTrue();
    }

    /** A message between nodes with a query to a data group. */
    record Asked(RemoteQuery<?> inquiry, @Nullable RemoteQueryResult answer) {}

    @Test
    void remoteQueriesAndResultsRoundTrip() {
        var counters = new Codec(List.of(CounterPrimitive.COUNTERS));
        var notes = new ArrayList<@Nullable Payload>();
        notes.add(new Payload(new byte[] {1, 2}));
        notes.add(null);

        for (var remoteQueryResult :
                new RemoteQueryResult[] {new CounterQueryResult.Value(3), new CounterQueryResult.Notes(notes), null}) {
            var asked = new Asked(new CounterQuery.ValueOf("sheep"), remoteQueryResult);

            assertThat(counters.decodeRecord(Asked.class, counters.encodeRecord(asked)))
                    .isEqualTo(asked);
        }
    }

    @Test
    void singleRequestRoundTrips() {
        var request = new RandomRecords(7).next(Request.class);

        assertThat(codec.decodeRequest(codec.encodeRequest(request))).isEqualTo(request);
    }

    @Test
    void aTypeWithoutACodecIsRejectedBeforeAnythingIsWritten() {
        record Measured(double value) {}

        assertThatIllegalArgumentException()
                .isThrownBy(() -> codec.encodeRecord(new Measured(1)))
                .withMessageContaining("double");
    }

    @Test
    void aCommandOfAnotherGroupIsNotEncoded() {
        var sessionsOnly = new Codec(List.of());

        assertThatIllegalArgumentException().isThrownBy(() -> sessionsOnly.encodeRequest(REQUEST));
    }

    @Test
    void primitivesWithTheSameNumberAreRejected() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new Codec(List.of(WireTypes.PRIMITIVES.getFirst(), WireTypes.PRIMITIVES.getFirst())));
    }

    @Test
    void rowsAreReadBackInOrder() {
        var out = new ByteArrayOutputStream();
        var sink = codec.rowSink(out);
        sink.put(PRINTER);
        sink.put(new Owner(ALICE, ""));

        var source = codec.rowSource(new ByteArrayInputStream(out.toByteArray()));

        assertThat(source.hasNext()).isTrue();
        assertThat(source.take(LockName.class)).isEqualTo(PRINTER);
        assertThat(source.take(Owner.class)).isEqualTo(new Owner(ALICE, ""));
        assertThat(source.hasNext()).isFalse();
    }

    @Test
    void truncatedRowsAndRowsOfAnotherTypeAreRejected() {
        var out = new ByteArrayOutputStream();
        codec.rowSink(out).put(PRINTER);
        var bytes = out.toByteArray();

        for (int length = 1; length < bytes.length; length++) {
            var source = codec.rowSource(new ByteArrayInputStream(bytes, 0, length));
            assertThatThrownBy(() -> source.take(LockName.class)).isInstanceOf(UnreadableEntryException.class);
        }
        assertThatThrownBy(
                        () -> codec.rowSource(new ByteArrayInputStream(bytes)).take(Owner.class))
                .isInstanceOf(UnreadableEntryException.class);
    }

    @Test
    void resultIsDecodedOnlyIfItsTypeFamilyIsDeclared() {
        var result = new RandomRecords(1).next(WireTypes.results().getFirst().type());
        var bytes = codec.encodeRecord(new OneResult((Result) result));
        record LockResultOnly(LockResult result) {}

        assertThatThrownBy(() -> codec.decodeRecord(LockResultOnly.class, bytes))
                .isInstanceOf(UnreadableEntryException.class)
                .hasMessageContaining("is not valid at this position");
    }

    private void assertUnreadable(byte[] bytes, String message) {
        assertThatThrownBy(() -> codec.decode(bytes))
                .as(HexFormat.of().formatHex(bytes, 0, Math.min(bytes.length, 64)))
                .isInstanceOf(UnreadableEntryException.class)
                .hasMessageContaining(message);
    }
}
