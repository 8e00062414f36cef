package io.holdfast.election;

import io.holdfast.core.SessionId;
import io.holdfast.testing.SeededRandom;
import java.util.ArrayList;
import java.util.List;

/**
 * A random operation on elections. It refers to earlier steps in relative terms, so that it stays valid when others are
 * removed from the sequence.
 */
sealed interface ElectionMove {

    List<ElectionName> ELECTIONS = List.of(new ElectionName("a"), new ElectionName("b"));
    List<SessionId> SESSIONS = List.of(new SessionId(0, 1), new SessionId(0, 2), new SessionId(-1, 0));
    List<String> NAMES = List.of("x", "y");

    record CampaignMove(
            ElectionName election, Candidate candidate, String value, int priority, long waitMillis, long claimMillis)
            implements ElectionMove {}

    /** @param stale whether to use a term that never existed */
    record ProclaimMove(ElectionName election, SessionId session, boolean stale, String value)
            implements ElectionMove {}

    record ResignMove(ElectionName election, SessionId session, boolean stale) implements ElectionMove {}

    record TransferMove(ElectionName election, SessionId session, boolean stale, String to) implements ElectionMove {}

    /** @param back selects a ticket, counting back from the newest (0) */
    record WithdrawMove(int back, SessionId session) implements ElectionMove {}

    record ClaimMove(int back, SessionId session) implements ElectionMove {}

    record EndSession(SessionId session) implements ElectionMove {}

    record Pass(long millis) implements ElectionMove {}

    /** Saves a snapshot and continues with a machine that was loaded from it. */
    record Reload() implements ElectionMove {}

    static List<ElectionMove> draw(SeededRandom seededRandom, int count) {
        var moves = new ArrayList<ElectionMove>(count);
        while (moves.size() < count) {
            moves.add(draw(seededRandom));
        }
        return moves;
    }

    private static ElectionMove draw(SeededRandom seededRandom) {
        int dice = seededRandom.below(100);
        var name = seededRandom.pick(ELECTIONS);
        var session = seededRandom.pick(SESSIONS);
        boolean stale = seededRandom.percent(10);
        if (dice < 40) {
            return new CampaignMove(
                    name,
                    new Candidate(session, seededRandom.pick(NAMES)),
                    seededRandom.pick(NAMES),
                    seededRandom.below(3) - 1,
                    seededRandom.percent(15) ? 0 : 1 + seededRandom.below(6_000),
                    1_000 + seededRandom.below(1_500));
        }
        if (dice < 46) {
            return new ProclaimMove(name, session, stale, seededRandom.pick(NAMES));
        }
        if (dice < 54) {
            return new ResignMove(name, session, stale);
        }
        if (dice < 61) {
            return new TransferMove(name, session, stale, seededRandom.pick(NAMES));
        }
        if (dice < 76) {
            return new ClaimMove(seededRandom.below(6), session);
        }
        if (dice < 83) {
            return new WithdrawMove(seededRandom.below(6), session);
        }
        if (dice < 86) {
            return new EndSession(session);
        }
        return dice < 98 ? new Pass(seededRandom.between(0, 1_500)) : new Reload();
    }
}
