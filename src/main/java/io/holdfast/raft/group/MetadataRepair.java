package io.holdfast.raft.group;

import io.holdfast.disk.EmptiedFileRepair;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.server.storage.RaftStorage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restores the files with the term, vote and configuration of each group if a full disk has left them empty. Their
 * last contents are known as long as the Ratis server runs; a change that could not be written never took effect.
 */
final class MetadataRepair {

    static final String VOTE = "raft-meta";
    private static final String CONFIGURATION = "raft-meta.conf";
    private static final Logger LOG = LoggerFactory.getLogger(MetadataRepair.class);

    private final EmptiedFileRepair files;

    MetadataRepair(Path dataDir) {
        this.files = new EmptiedFileRepair(dataDir);
    }

    /** Reserves disk space for the files. */
    void prepare() {
        files.prepare();
    }

    /**
     * Checks the files of these groups; called every half second or more often, and once more after the Ratis server was closed.
     */
    void tick(List<RaftServer.Division> divisions) {
        for (var division : divisions) {
            try {
                var storage = division.getRaftStorage();
                var current = storage.getStorageDir().getCurrentDir().toPath();
                refill(current.resolve(VOTE), () -> vote(storage));
                refill(current.resolve(CONFIGURATION), () -> configuration(division));
            } catch (IOException | RuntimeException e) {
                LOG.error("the term and vote of {} may be lost: {}", division.getMemberId(), e.toString());
            }
        }
    }

    /** The open groups of a node. */
    static List<RaftServer.Division> of(List<LocalGroup> groups) {
        var open = new ArrayList<RaftServer.Division>();
        for (var group : groups) {
            var division = group.division();
            if (division != null) {
                open.add(division);
            }
        }
        return open;
    }

    private void refill(Path file, Supplier<byte[]> content) throws IOException {
        var unused = files.refill(file, content);
    }

    private static byte[] vote(RaftStorage storage) {
        try {
            var promised = storage.getMetadataFile().getMetadata();
            return ("term=" + promised.getTerm() + "\nvotedFor=" + promised.getVotedFor() + "\n")
                    .getBytes(StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new IllegalStateException("cannot read the cached term and vote of an open group", e);
        }
    }

    private static byte[] configuration(RaftServer.Division division) {
        var configuration = division.getRaftConf();
        return LogProtoUtils.toLogEntryProto(configuration, null, configuration.getLogEntryIndex())
                .toByteArray();
    }
}
