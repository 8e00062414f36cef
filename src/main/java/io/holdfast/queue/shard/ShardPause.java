package io.holdfast.queue.shard;

/** Whether one direction of a shard, sending or receiving, is paused, and until when. */
record ShardPause(boolean active, long ends) {

    static final ShardPause NONE = new ShardPause(false, MessageSlab.NEVER);

    /** @param ends {@link MessageSlab#NEVER} for a pause without an end */
    static ShardPause of(boolean active, long ends) {
        return active ? new ShardPause(true, ends) : NONE;
    }

    ShardPause at(long nowMillis) {
        return ends <= nowMillis ? NONE : this;
    }
}
