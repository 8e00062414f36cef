package io.holdfast.queue.shard;

import io.holdfast.queue.QueueCommand;
import io.holdfast.queue.QueueCommand.Pause.Directions;

/** Whether one direction of a shard or a message group, sending or receiving, is paused, and until when. */
record ShardPause(boolean active, long ends) {

    static final ShardPause NONE = new ShardPause(false, MessageSlab.NEVER);

    /** @param ends {@link MessageSlab#NEVER} for a pause without an end */
    static ShardPause of(boolean active, long ends) {
        return active ? new ShardPause(true, ends) : NONE;
    }

    /** The pause of this direction after the command. */
    ShardPause after(QueueCommand.Pause command, Directions direction, long nowMillis) {
        if (command.directions() != direction && command.directions() != Directions.BOTH) {
            return this;
        }
        return of(
                direction == Directions.SENDING ? command.sending() : command.receiving(),
                command.forMillis() > 0 ? nowMillis + command.forMillis() : MessageSlab.NEVER);
    }

    ShardPause later(long millis) {
        return of(active, MessageHeader.later(ends, millis));
    }

    ShardPause at(long nowMillis) {
        return ends <= nowMillis ? NONE : this;
    }
}
