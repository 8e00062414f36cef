package io.holdfast.raft;

import static io.holdfast.raft.LocalCluster.COORDINATION;

import io.holdfast.testing.Concurrent;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import org.apache.ratis.server.RaftServer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Slow
@Concurrent
class FailedElectionTest {

    @Test
    void candidatesThatCouldNotStoreTheirVotesElectALeaderOnceTheyCan(@TempDir Path directory) throws IOException {
        try (var cluster = new LocalCluster(directory, 3).startAll()) {
            var leader = cluster.awaitLeader();
            var replicas = cluster.others(leader).stream()
                    .map(node -> cluster.replica(node, COORDINATION).division())
                    .toList();
            var obstacles = new ArrayList<Path>();
            for (var replica : replicas) {
                var current = replica.getRaftStorage().getStorageDir().getCurrentDir();
                obstacles.add(Files.createDirectory(current.toPath().resolve("raft-meta.tmp")));
            }

            cluster.stop(leader);
            Eventually.until(() -> replicas.stream().allMatch(FailedElectionTest::isCandidateInUnstoredTerm));
            for (var obstacle : obstacles) {
                Files.delete(obstacle);
            }

            cluster.awaitLeader();
        }
    }

    private static boolean isCandidateInUnstoredTerm(RaftServer.Division replica) {
        try {
            long stored =
                    replica.getRaftStorage().getMetadataFile().getMetadata().getTerm();
            return replica.getInfo().isCandidate() && replica.getInfo().getCurrentTerm() > stored;
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }
}
