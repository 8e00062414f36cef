package io.holdfast.queue.shard;

import org.jspecify.annotations.Nullable;

/** The round-robin list of the message groups that have a message to deliver. */
final class MessageGroupRotation {

    private @Nullable MessageGroup first;
    private @Nullable MessageGroup last;
    private int size;

    @Nullable
    MessageGroup first() {
        return first;
    }

    int size() {
        return size;
    }

    void join(MessageGroup group) {
        group.waiting = true;
        group.previous = last;
        group.next = null;
        if (last == null) {
            first = group;
        } else {
            last.next = group;
        }
        last = group;
        size++;
    }

    void leave(MessageGroup group) {
        if (group.previous == null) {
            first = group.next;
        } else {
            group.previous.next = group.next;
        }
        if (group.next == null) {
            last = group.previous;
        } else {
            group.next.previous = group.previous;
        }
        group.previous = null;
        group.next = null;
        group.waiting = false;
        size--;
    }
}
