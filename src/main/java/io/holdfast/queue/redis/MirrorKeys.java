package io.holdfast.queue.redis;

import java.nio.charset.StandardCharsets;

/** The names of the mirror's keys in Redis. */
final class MirrorKeys {

    private final String prefix;

    MirrorKeys(String prefix) {
        this.prefix = prefix;
    }

    /** The key of the string that holds the id of the cluster whose queues the mirror holds. */
    byte[] owner() {
        return bytes(prefix + ":cluster");
    }

    /** The key of the hash that holds the name of each queue, and its settings as JSON. */
    byte[] queues() {
        return bytes(prefix + ":queues");
    }

    /** The key of the hash that holds the name of each Raft group, and its last known log sequence. */
    byte[] sequences() {
        return bytes(prefix + ":sequences");
    }

    /** The key of the hash that holds the name of each stream, and the last id that was restored from it. */
    byte[] progress() {
        return bytes(prefix + ":restored");
    }

    /** The key of the hash that holds the {@link MirrorManifest}. */
    byte[] manifest() {
        return bytes(prefix + ":manifest");
    }

    /** The key of the stream that holds the messages that are in a shard, by number. */
    byte[] stream(MirrorStream stream) {
        return bytes(prefix + ":queue:" + stream.name());
    }

    /** A pattern that matches the keys of all streams. */
    String streams() {
        var literal = new StringBuilder();
        for (char c : prefix.toCharArray()) {
            literal.append("[]*?^\\".indexOf(c) < 0 ? "" : "\\").append(c);
        }
        return literal + ":queue:*";
    }

    static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
