package io.holdfast.wire;

import io.holdfast.core.FeatureBound;
import io.holdfast.core.FeatureMissingException;
import io.holdfast.core.Primitive;
import io.holdfast.core.Request;
import io.holdfast.core.RowCodec;
import io.holdfast.core.RowSink;
import io.holdfast.core.RowSource;
import io.holdfast.replica.LogEntry;
import io.holdfast.session.SessionPrimitive;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.IntSupplier;

/**
 * Encodes log entries, snapshot rows and messages between nodes as CBOR, and decodes them. A record is an array of its
 * components in order; commands, results, remote queries and their results are preceded by the tags that their
 * primitives declare. Any other input is an {@link UnreadableEntryException}.
 *
 * <p>A log entry consists of its format, its times, the number of its requests and the requests one after another, so
 * that separately encoded requests only need to be concatenated.
 *
 * <p>A codec is immutable and may be shared by threads.
 */
public final class Codec implements RowCodec {

    /** The format of log entries that have only a cluster time. The format is the first number in each entry. */
    public static final int FORMAT = 1;

    /** The format of log entries that also have a wall-clock time. It requires {@link FeatureBound#SAFE_DEFAULTS}. */
    public static final int DATED_FORMAT = 2;

    public static final int ENTRY_BYTES_MAX = 4 << 20;

    private final TypeCodecs typeCodecs = new TypeCodecs();
    private final RecordCodec requestCodec;

    private final IntSupplier agreedLevel;

    /** A codec for groups with sessions and these primitives, for a cluster in which every node runs this version. */
    public Codec(List<? extends Primitive<?, ?>> primitives) {
        this(primitives, () -> FeatureBound.CURRENT);
    }

    /** @param agreedLevel the highest feature level that every node of the cluster can read */
    public Codec(List<? extends Primitive<?, ?>> primitives, IntSupplier agreedLevel) {
        this.agreedLevel = agreedLevel;
        add(SessionPrimitive.SESSIONS);
        primitives.forEach(this::add);
        requestCodec = typeCodecs.ofRecord(Request.class);
    }

    private void add(Primitive<?, ?> primitive) {
        typeCodecs.commands().add(primitive, primitive.commands(), typeCodecs);
        typeCodecs.results().add(primitive, primitive.results(), typeCodecs);
        typeCodecs.inquiries().add(primitive, primitive.inquiries(), typeCodecs);
        typeCodecs.answers().add(primitive, primitive.answers(), typeCodecs);
    }

    public byte[] encode(LogEntry entry) {
        var requests = new ArrayList<byte[]>(entry.requests().size());
        entry.requests().forEach(request -> requests.add(encodeRequest(request)));
        return entryOf(entry.millis(), entry.wallMillis(), requests);
    }

    /**
     * Encodes one request. The calling threads do this, which relieves the single thread that batches requests.
     *
     * @throws FeatureMissingException if some node of the cluster may not be able to read it yet
     */
    public byte[] encodeRequest(Request request) {
        try (var out = new CborWriter()) {
            requestCodec.write(out, request);
            if (!isReadableEverywhere(out.featureLevel())) {
                throw new FeatureMissingException(
                        "this request is accepted once every node of the cluster runs this version; try again when all have been upgraded");
            }
            return out.take();
        }
    }

    /** Whether every node of the cluster can read records of this feature level. */
    public boolean isReadableEverywhere(int featureLevel) {
        return featureLevel <= FeatureBound.FIRST || featureLevel <= agreedLevel.getAsInt();
    }

    /** Reads what {@link #encodeRequest} writes. */
    public Request decodeRequest(byte[] request) {
        return typeCodecs.decode(Request.class, request);
    }

    /** Builds a log entry from encoded requests, with the times of a {@link LogEntry}. */
    public byte[] entryOf(long millis, long wallMillis, List<byte[]> requests) {
        var head = head(millis, wallMillis, requests.size());
        long size = head.length;
        for (var request : requests) {
            size += request.length;
        }
        if (size > ENTRY_BYTES_MAX) {
            throw new IllegalArgumentException(
                    "a log entry must have at most " + ENTRY_BYTES_MAX + " bytes, not " + size);
        }
        var entry = Arrays.copyOf(head, (int) size);
        int end = head.length;
        for (var request : requests) {
            System.arraycopy(request, 0, entry, end, request.length);
            end += request.length;
        }
        return entry;
    }

    private static byte[] head(long millis, long wallMillis, int requests) {
        try (var out = new CborWriter()) {
            out.writeLong(wallMillis == 0 ? FORMAT : DATED_FORMAT);
            out.writeLong(millis);
            if (wallMillis != 0) {
                out.writeLong(wallMillis);
            }
            out.writeLong(requests);
            return out.take();
        }
    }

    public LogEntry decode(ByteBuffer entry) {
        var bytes = new byte[entry.remaining()];
        entry.duplicate().get(bytes);
        return decode(bytes);
    }

    public LogEntry decode(byte[] entry) {
        if (entry.length > ENTRY_BYTES_MAX) {
            throw new UnreadableEntryException(
                    "a log entry must have at most " + ENTRY_BYTES_MAX + " bytes: " + entry.length);
        }
        try (var in = new CborReader(entry)) {
            int format = in.readInt();
            if (format != FORMAT && format != DATED_FORMAT) {
                throw new UnreadableEntryException(
                        "entries of format " + format + " are unknown; the newest supported format is " + DATED_FORMAT);
            }
            long millis = in.readLong();
            long wallMillis = format == DATED_FORMAT ? in.readLong() : 0;
            int count = in.readInt();
            if (count < 0 || count > entry.length) {
                throw in.unreadable("an entry cannot have " + count + " requests");
            }
            var requests = new ArrayList<Request>(count);
            for (int i = 0; i < count; i++) {
                requests.add((Request) requestCodec.read(in));
            }
            in.expectEnd();
            return new LogEntry(millis, requests, wallMillis);
        }
    }

    /** Writes the rows of one snapshot section without buffering: the stream may be closed after the last row. */
    public RowSink rowSink(OutputStream out) {
        return rowSink(out, _ -> {});
    }

    /** @param needs receives the feature level that a node needs to read each row, see {@link FeatureBound} */
    public RowSink rowSink(OutputStream out, IntConsumer needs) {
        return new RowStreams.Sink(typeCodecs, out, needs);
    }

    /** Reads the rows of one snapshot section. */
    public RowSource rowSource(InputStream in) {
        return new RowStreams.Source(typeCodecs, in);
    }

    /** Encodes a single record, such as a message between nodes. */
    @Override
    public byte[] encodeRecord(Record value) {
        return typeCodecs.encode(value);
    }

    @Override
    public <T extends Record> T decodeRecord(Class<T> type, byte[] bytes) {
        return typeCodecs.decode(type, bytes);
    }
}
