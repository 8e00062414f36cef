package io.holdfast.cache.partition;

import io.holdfast.cache.EntryContent;
import io.holdfast.cache.Freshness;
import io.holdfast.core.KeyValueStore;
import io.holdfast.core.Payload;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.function.Consumer;

/**
 * Stores the entries of one partition in the key-value store. A key consists of the partition's id, a letter and the
 * entry's key, so that a partition is one range. One letter stands for the metadata that memory holds too, another
 * for the content. A third stands for the slots of the {@link PurgeSummary}.
 */
final class PartitionStorage {

    private static final byte HEAD = 'h';
    private static final byte CONTENT = 'v';
    private static final byte PURGE = 'p';
    private static final int DEFLATED = 1;
    private static final int DIRTY = 1;
    private static final int MISSING = 2;

    private static final EntryRow.Kind[] KINDS = EntryRow.Kind.values();

    private final KeyValueStore keyValueStore;
    private final long id;

    PartitionStorage(KeyValueStore keyValueStore, long id) {
        this.keyValueStore = keyValueStore;
        this.id = id;
    }

    private byte[] key(byte letter, String key) {
        return new ByteWriter()
                .putLong(id)
                .put(letter)
                .putAll(key.getBytes(StandardCharsets.UTF_8))
                .take();
    }

    void putHead(EntryRow row) {
        var head = new ByteWriter()
                .put(row.kind.ordinal())
                .put((row.dirty ? DIRTY : 0) | (row.missing ? MISSING : 0))
                .putLong(row.version)
                .putLong(row.changed)
                .putLong(row.written)
                .putLong(row.freshUntil)
                .putLong(row.freshness.freshMillis())
                .putLong(row.freshness.staleMillis())
                .putLong(row.freshness.errorMillis())
                .putInt(row.size)
                .put(row.tags.size());
        row.tags.forEach(head::putText);
        keyValueStore.put(key(HEAD, row.key), head.take());
    }

    private static EntryRow unpack(String key, byte[] head) {
        var in = ByteBuffer.wrap(head);
        var row = new EntryRow(key);
        row.kind = KINDS[in.get()];
        int flags = in.get();
        row.dirty = (flags & DIRTY) != 0;
        row.missing = (flags & MISSING) != 0;
        row.version = in.getLong();
        row.changed = in.getLong();
        row.written = in.getLong();
        row.freshUntil = in.getLong();
        row.freshness = new Freshness(in.getLong(), in.getLong(), in.getLong());
        row.size = in.getInt();
        int tags = Byte.toUnsignedInt(in.get());
        var found = new ArrayList<String>(tags);
        for (int i = 0; i < tags; i++) {
            found.add(ByteWriter.getText(in));
        }
        row.tags = found;
        return row;
    }

    void putContent(String key, EntryContent content) {
        var bytes = new ByteWriter()
                .put(content.deflated() ? DEFLATED : 0)
                .putText(content.type())
                .putAll(content.value().bytes());
        keyValueStore.put(key(CONTENT, key), bytes.take());
    }

    EntryContent content(String key) {
        var bytes = keyValueStore.get(key(CONTENT, key));
        if (bytes == null) {
            throw new IllegalStateException("entry " + key + " has no content in the key-value store");
        }
        var in = ByteBuffer.wrap(bytes);
        boolean deflated = in.get() == DEFLATED;
        var type = ByteWriter.getText(in);
        return new EntryContent(type, deflated, new Payload(Arrays.copyOfRange(bytes, in.position(), bytes.length)));
    }

    void removeContent(String key) {
        keyValueStore.remove(key(CONTENT, key));
    }

    void removeHead(String key) {
        keyValueStore.remove(key(HEAD, key));
    }

    void putPurge(int slot, long version) {
        keyValueStore.put(purgeKey(slot), new ByteWriter().putLong(version).take());
    }

    long purge(int slot) {
        var bytes = keyValueStore.get(purgeKey(slot));
        return bytes == null ? EntryRow.NO_VERSION : ByteBuffer.wrap(bytes).getLong();
    }

    private byte[] purgeKey(int slot) {
        return new ByteWriter().putLong(id).put(PURGE).putInt(slot).take();
    }

    void scan(Consumer<EntryRow> each) {
        var from = new ByteWriter().putLong(id).put(HEAD).take();
        var to = new ByteWriter().putLong(id).put(HEAD + 1).take();
        keyValueStore.scan(from, to, (key, head) -> {
            each.accept(unpack(new String(key, from.length, key.length - from.length, StandardCharsets.UTF_8), head));
            return true;
        });
    }

    void removeAll() {
        keyValueStore.removeRange(
                new ByteWriter().putLong(id).take(),
                new ByteWriter().putLong(id + 1).take());
    }
}
