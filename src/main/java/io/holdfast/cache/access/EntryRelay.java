package io.holdfast.cache.access;

import io.holdfast.cache.CacheKey;
import io.holdfast.cache.EntryContent;
import io.holdfast.cluster.DataGroupReply;
import io.holdfast.core.Request;
import org.jspecify.annotations.Nullable;

/**
 * The port for reading and changing an entry as a client of a chosen node would, for callers that can reach only one
 * node. The chosen node first obtains its lease, so that even its first request can leave a copy.
 */
public interface EntryRelay {

    /**
     * The result of a read.
     *
     * @param hit whether the node's own copy has answered
     * @param copyState the state of the node's copy afterwards: M, E, S or I
     */
    record Probe(
            ReadResult.State state, long version, @Nullable EntryContent content, boolean hit, String copyState) {

        public static Probe of(ReadResult read) {
            return new Probe(
                    read.state(),
                    read.version(),
                    read.content(),
                    read.source() == ReadResult.Source.LOCAL,
                    String.valueOf(read.copyState()));
        }
    }

    /** Performs a linearizable {@link EntryAccess#read} on the node. */
    Probe read(String node, CacheKey key);

    /** Performs {@link EntryAccess#change} on the node, for a command that changes only this entry. */
    DataGroupReply change(String node, CacheKey key, Request request);
}
