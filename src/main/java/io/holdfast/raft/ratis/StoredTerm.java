package io.holdfast.raft.ratis;

import java.io.IOException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorageMetadata;

/**
 * Prevents a follower from accepting a leader's entries before it has stored that leader's term. If the file cannot be
 * written, as on a full disk, Ratis fails the request but keeps the term in memory, and accepts the same request when
 * it is repeated.
 */
final class StoredTerm {

    private StoredTerm() {}

    /** Returns when the group's current term is in its file, or throws. Must run within {@link ElectionGate#incoming}. */
    static void require(RaftServer.Division group) throws IOException {
        var file = group.getRaftStorage().getMetadataFile();
        if (file.getMetadata().getTerm() >= group.getInfo().getCurrentTerm()) {
            return;
        }
        // Except for the election thread, Ratis changes and stores the term under this lock.
        synchronized (group) {
            long term = group.getInfo().getCurrentTerm();
            if (file.getMetadata().getTerm() < term) {
                // No vote is stored: none was granted in this term, or it would have been stored.
                file.persist(RaftStorageMetadata.valueOf(term, null));
            }
        }
    }
}
