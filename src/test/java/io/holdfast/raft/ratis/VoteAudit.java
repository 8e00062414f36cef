package io.holdfast.raft.ratis;

import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.function.Function;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;

/** Checks the messages of a group against the rules of elections, and against the vote files of their senders. */
final class VoteAudit {

    /** @param candidate empty if the server has not voted in this term */
    private record Vote(long term, String candidate) {}

    private final Function<String, Path> files;
    private final Map<String, Vote> latest = new HashMap<>();
    private final Map<Long, String> leaders = new HashMap<>();
    private final List<String> violations = new ArrayList<>();

    VoteAudit(Function<String, Path> files) {
        this.files = files;
    }

    synchronized void request(Object message) {
        if (message instanceof RequestVoteRequestProto vote && !vote.getPreVote()) {
            var candidate = vote.getServerRequest().getRequestorId().toStringUtf8();
            requireStored(candidate, new Vote(vote.getCandidateTerm(), candidate));
        } else if (message instanceof AppendEntriesRequestProto append) {
            var leader = append.getServerRequest().getRequestorId().toStringUtf8();
            var other = leaders.put(append.getLeaderTerm(), leader);
            if (other == null) {
                requireStored(leader, new Vote(append.getLeaderTerm(), leader));
            } else if (!other.equals(leader)) {
                violations.add(other + " and " + leader + " both lead term " + append.getLeaderTerm());
            }
        }
    }

    synchronized void reply(Object request, Object reply) {
        if (request instanceof RequestVoteRequestProto vote
                && !vote.getPreVote()
                && ((RequestVoteReplyProto) reply).getServerReply().getSuccess()) {
            var header = vote.getServerRequest();
            requireStored(
                    header.getReplyId().toStringUtf8(),
                    new Vote(vote.getCandidateTerm(), header.getRequestorId().toStringUtf8()));
        } else if (reply instanceof AppendEntriesReplyProto appended
                && appended.getServerReply().getSuccess()) {
            var follower = appended.getServerReply().getReplyId().toStringUtf8();
            var known = latest.get(follower);
            if ((known == null || known.term() < appended.getTerm())
                    && observe(follower).term() < appended.getTerm()) {
                violations.add(follower + " accepted an append before it stored term " + appended.getTerm());
            }
        }
    }

    /** A server that has stored a later term can no longer vote in this one. */
    private void requireStored(String server, Vote sent) {
        var stored = observe(server);
        if (stored.term() <= sent.term() && !stored.equals(sent)) {
            violations.add(server + " sent " + sent + " while its disk had " + stored);
        }
    }

    /** Reads the server's file, and checks that it has only moved forward. */
    private Vote observe(String server) {
        var stored = read(files.apply(server));
        var before = latest.put(server, stored);
        if (before != null
                && !before.equals(stored)
                && stored.term() <= before.term()
                && (stored.term() < before.term() || !before.candidate().isEmpty())) {
            violations.add("the disk of " + server + " went from " + before + " to " + stored);
        }
        return stored;
    }

    private static Vote read(Path file) {
        var content = new Properties();
        try {
            content.load(new StringReader(Files.readString(file)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new Vote(Long.parseLong(content.getProperty("term", "-1")), content.getProperty("votedFor", ""));
    }

    synchronized long highestTerm() {
        return latest.values().stream().mapToLong(Vote::term).max().orElse(0);
    }

    synchronized int termsWithLeader() {
        return leaders.size();
    }

    synchronized List<String> violations() {
        return List.copyOf(violations);
    }
}
