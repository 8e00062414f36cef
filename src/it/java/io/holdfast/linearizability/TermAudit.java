package io.holdfast.linearizability;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Checks an election: each term belongs to one candidate, no two candidates lead at the same time, and a request that
 * starts after a state was observed returns that state or a later one. States are ordered by term, and then by the
 * number of values that the leader has proclaimed.
 */
public final class TermAudit {

    /**
     * The state of an election in one response.
     *
     * @param version 0 if the response has none
     * @param term 0 if the election is vacant
     * @param said how many values the leader has proclaimed in this term
     */
    public record ObservedState(long version, long term, String candidate, long said) {}

    /** The interval during which a candidate was definitely the leader. */
    public final class Leadership {

        private final String candidate;
        private final long term;
        private final long fromNanos;
        private long untilNanos = Long.MAX_VALUE;

        private Leadership(String candidate, long term, long fromNanos) {
            this.candidate = candidate;
            this.term = term;
            this.fromNanos = fromNanos;
        }

        /** Records the end of leadership. Call it just before the leader resigns or transfers it. */
        public void leaves(long nowNanos) {
            synchronized (TermAudit.this) {
                untilNanos = Math.min(untilNanos, nowNanos);
            }
        }

        @Override
        public String toString() {
            return "%s in term %d".formatted(candidate, term);
        }
    }

    private record Answer(String who, ObservedState told, long askedNanos, long knownNanos) {

        @Override
        public String toString() {
            return "%s, requested at %,d us, received %s at %,d us"
                    .formatted(who, askedNanos / 1_000, told, knownNanos / 1_000);
        }
    }

    private final List<Leadership> offices = new ArrayList<>();
    private final List<Answer> answers = new ArrayList<>();

    /** Records that a candidate learned of its election. */
    public synchronized Leadership elected(String candidate, long term, long askedNanos, long knownNanos) {
        var office = new Leadership(candidate, term, knownNanos);
        offices.add(office);
        answers.add(new Answer(candidate, new ObservedState(0, term, candidate, 0), askedNanos, knownNanos));
        return office;
    }

    /** Records that the leader's value was accepted; {@code said} counts its values in this term. */
    public synchronized void proclaimed(Leadership office, long said, long askedNanos, long knownNanos) {
        var told = new ObservedState(0, office.term, office.candidate, said);
        answers.add(new Answer(office.candidate, told, askedNanos, knownNanos));
    }

    /** Records the state that an observer received. */
    public synchronized void seen(String observer, ObservedState told, long askedNanos, long knownNanos) {
        answers.add(new Answer(observer, told, askedNanos, knownNanos));
    }

    public synchronized int terms() {
        return offices.size();
    }

    public synchronized List<String> findings() {
        var findings = new ArrayList<String>();
        addSharedTerms(findings);
        addOverlappingLeaders(findings);
        addRegressions(findings);
        return findings;
    }

    private void addSharedTerms(List<String> findings) {
        Map<Long, String> candidates = new LinkedHashMap<>();
        for (var answer : answers) {
            var told = answer.told();
            if (told.term() != 0) {
                var other = candidates.putIfAbsent(told.term(), told.candidate());
                if (other != null && !other.equals(told.candidate())) {
                    findings.add("term %d is %s's and %s's".formatted(told.term(), other, told.candidate()));
                }
            }
        }
    }

    private void addOverlappingLeaders(List<String> findings) {
        var byTime = offices.stream()
                .sorted(Comparator.comparingLong(office -> office.fromNanos))
                .toList();
        Leadership last = null;
        for (var office : byTime) {
            if (last != null && office.fromNanos < last.untilNanos) {
                findings.add("two concurrent leaders: %s and %s".formatted(last, office));
            }
            last = last == null || office.untilNanos > last.untilNanos ? office : last;
        }
    }

    private void addRegressions(List<String> findings) {
        var known = answers.stream()
                .sorted(Comparator.comparingLong(Answer::knownNanos))
                .toList();
        var asked = answers.stream()
                .sorted(Comparator.comparingLong(Answer::askedNanos))
                .toList();
        Answer latest = null;
        long version = 0;
        int next = 0;
        for (var answer : asked) {
            for (; next < known.size() && known.get(next).knownNanos() < answer.askedNanos(); next++) {
                latest = later(latest, known.get(next));
                version = Math.max(version, known.get(next).told().version());
            }
            if (answer.told().version() != 0 && answer.told().version() < version) {
                findings.add("the version decreased from %d: %s".formatted(version, answer));
            } else if (latest != null && answer.told().term() != 0 && isEarlier(answer.told(), latest.told())) {
                findings.add("stale state: %s, after %s".formatted(answer, latest));
            }
        }
    }

    private static Answer later(@Nullable Answer one, Answer other) {
        return one == null || isEarlier(one.told(), other.told()) ? other : one;
    }

    private static boolean isEarlier(ObservedState one, ObservedState other) {
        return one.term() != other.term() ? one.term() < other.term() : one.said() < other.said();
    }
}
