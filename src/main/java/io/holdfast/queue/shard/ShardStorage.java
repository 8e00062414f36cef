package io.holdfast.queue.shard;

import io.holdfast.core.KeyValueStore;
import io.holdfast.core.Payload;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The entries of a shard in the key-value store: headers, payloads, failure notes, extras, the schedules of messages,
 * and deduplication ids. A key is the id of the shard, a letter for the kind and a number, so that a shard is one range
 * of keys, and each kind is sorted by number.
 */
final class ShardStorage {

    private static final byte HEADER = 'h';
    private static final byte PAYLOAD = 'p';
    private static final byte NOTE = 'n';
    private static final byte DEDUPLICATION = 'd';
    private static final byte EXTRAS = 'x';
    private static final byte PENDING_ID = 'i';
    private static final byte SCHEDULE = 's';
    private static final int LETTER = 8;
    private static final int NUMBER = 9;
    private static final int KEY_SIZE = 17;

    private final KeyValueStore keyValueStore;
    private final long id;

    ShardStorage(KeyValueStore keyValueStore, long id) {
        this.keyValueStore = keyValueStore;
        this.id = id;
    }

    private byte[] key(byte letter, long number) {
        var key = new byte[KEY_SIZE];
        BigEndian.putLong(key, 0, id);
        key[LETTER] = letter;
        BigEndian.putLong(key, NUMBER, number);
        return key;
    }

    void insertMessage(long number, byte[] header, Payload payload) {
        keyValueStore.insert(key(HEADER, number), header);
        keyValueStore.insert(key(PAYLOAD, number), payload.bytes());
    }

    void putHeader(long number, byte[] header) {
        keyValueStore.put(key(HEADER, number), header);
    }

    byte[] header(long number) {
        var header = keyValueStore.get(key(HEADER, number));
        if (header == null) {
            throw new IllegalStateException("message " + number + " has no header in storage");
        }
        return header;
    }

    @Nullable
    Payload payload(long number) {
        var bytes = keyValueStore.get(key(PAYLOAD, number));
        return bytes == null ? null : new Payload(bytes);
    }

    void putNote(long number, FailureNote note) {
        keyValueStore.put(key(NOTE, number), note.pack());
    }

    FailureNote note(long number) {
        var bytes = keyValueStore.get(key(NOTE, number));
        return bytes == null ? FailureNote.NOTHING : FailureNote.unpack(bytes);
    }

    void removeNote(long number) {
        keyValueStore.remove(key(NOTE, number));
    }

    void removeMessage(long number, boolean noted) {
        keyValueStore.remove(key(HEADER, number));
        keyValueStore.remove(key(PAYLOAD, number));
        if (noted) {
            removeNote(number);
        }
    }

    void putExtras(long number, MessageExtras extras) {
        keyValueStore.put(key(EXTRAS, number), extras.pack());
    }

    MessageExtras extras(long number) {
        var bytes = keyValueStore.get(key(EXTRAS, number));
        return bytes == null ? MessageExtras.NONE : MessageExtras.unpack(bytes);
    }

    void removeExtras(long number) {
        keyValueStore.remove(key(EXTRAS, number));
    }

    void putSchedule(long number, String schedule) {
        var name = new byte[BigEndian.sizeOf(schedule)];
        BigEndian.putText(name, 0, schedule);
        keyValueStore.put(key(SCHEDULE, number), name);
    }

    void removeSchedule(long number) {
        keyValueStore.remove(key(SCHEDULE, number));
    }

    void scanSchedules(ObjLongConsumer<String> each) {
        scan(SCHEDULE, (name, number) -> each.accept(BigEndian.getText(name, 0), number));
    }

    void putPendingId(long hash, byte[] entry) {
        keyValueStore.put(key(PENDING_ID, hash), entry);
    }

    byte @Nullable [] pendingId(long hash) {
        return keyValueStore.get(key(PENDING_ID, hash));
    }

    void removePendingId(long hash) {
        keyValueStore.remove(key(PENDING_ID, hash));
    }

    void putDeduplication(long number, byte[] entry) {
        keyValueStore.put(key(DEDUPLICATION, number), entry);
    }

    void removeDeduplication(long number) {
        keyValueStore.remove(key(DEDUPLICATION, number));
    }

    void scanHeaders(ObjLongConsumer<byte[]> each) {
        scan(HEADER, each);
    }

    /** Receives headers of a scan; returns whether to continue. */
    interface HeaderVisitor {
        boolean visit(long number, byte[] header);
    }

    /** Scans the headers from the first to the last number, both included, until the visitor returns false. */
    void scanHeaders(long first, long last, HeaderVisitor visitor) {
        if (first <= last) {
            keyValueStore.scan(
                    key(HEADER, first),
                    key(HEADER, last + 1),
                    (key, header) -> visitor.visit(BigEndian.getLong(key, NUMBER), header));
        }
    }

    void scanDeduplications(ObjLongConsumer<byte[]> each) {
        scan(DEDUPLICATION, each);
    }

    private void scan(byte letter, ObjLongConsumer<byte[]> each) {
        keyValueStore.scan(key(letter, 0), key(letter, Long.MAX_VALUE), (key, value) -> {
            each.accept(value, BigEndian.getLong(key, NUMBER));
            return true;
        });
    }

    /** Copies all entries of this shard to another one, shifting their timestamps. */
    void copyTo(ShardStorage other, long laterMillis) {
        keyValueStore.scan(prefix(id), prefix(id + 1), (key, value) -> {
            var row = value.clone();
            if (key[LETTER] == HEADER) {
                MessageHeader.postpone(row, laterMillis);
            } else if (key[LETTER] == DEDUPLICATION) {
                Deduplication.postpone(row, laterMillis);
            }
            other.keyValueStore.put(other.key(key[LETTER], BigEndian.getLong(key, NUMBER)), row);
            return true;
        });
    }

    private static byte[] prefix(long id) {
        var prefix = new byte[Long.BYTES];
        BigEndian.putLong(prefix, 0, id);
        return prefix;
    }

    void removeAll() {
        keyValueStore.removeRange(prefix(id), prefix(id + 1));
    }
}
