package io.holdfast.queue.shard;

/** Stores and reads why the messages of a shard have failed or are dead letters. */
final class FailureNotes {

    /** The reason of a failure that was an expired lease. */
    private static final String LAPSED = "lapsed";

    private final MessageSlab slab;
    private final ShardStorage storage;

    FailureNotes(MessageSlab slab, ShardStorage storage) {
        this.slab = slab;
        this.storage = storage;
    }

    FailureNote of(int row) {
        return slab.is(row, MessageFlags.NOTED) ? storage.note(slab.number(row)) : FailureNote.NOTHING;
    }

    /** Replaces the note of the message. The caller writes the header afterwards. */
    void put(int row, FailureNote note) {
        long number = slab.number(row);
        if (!note.isEmpty()) {
            storage.putNote(number, note);
        } else if (slab.is(row, MessageFlags.NOTED)) {
            storage.removeNote(number);
        }
        slab.mark(row, MessageFlags.NOTED, !note.isEmpty());
    }

    /** The reason of a dead letter; empty for other messages. */
    String reasonOf(int row) {
        var deadLetterReason = DeadLetterReason.of(slab.flags(row));
        var said = deadLetterReason == DeadLetterReason.BURIED ? of(row).reason() : "";
        return said.isEmpty() ? deadLetterReason.reason : said;
    }

    /** The reason of the message's last failure; empty if there is none. */
    String failureOf(int row) {
        return slab.is(row, MessageFlags.FAILED_BY_LAPSE) ? LAPSED : of(row).failure();
    }
}
