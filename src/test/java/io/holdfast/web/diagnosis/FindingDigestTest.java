package io.holdfast.web.diagnosis;

import static io.holdfast.diagnosis.FindingCode.DEAD_LETTERS;
import static io.holdfast.diagnosis.FindingCode.DIAGNOSIS_INCOMPLETE;
import static io.holdfast.diagnosis.FindingCode.MEMORY_FULL;
import static io.holdfast.diagnosis.FindingCode.NODE_DOWN;
import static io.holdfast.diagnosis.FindingCode.QUEUE_FULL;
import static io.holdfast.diagnosis.FindingCode.QUEUE_PAUSED;
import static io.holdfast.diagnosis.FindingCode.REDIS_UNAVAILABLE;
import static io.holdfast.diagnosis.FindingCode.WRITE_BACK_STALLED;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.core.Access;
import io.holdfast.diagnosis.Finding;
import io.holdfast.diagnosis.FindingCode;
import io.holdfast.diagnosis.FindingSubject;
import io.holdfast.diagnosis.Severity;
import io.holdfast.testing.Randomized;
import io.holdfast.testing.SeededRandom;
import io.holdfast.testing.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

@Randomized
class FindingDigestTest {

    private static ObservedFinding finding(FindingCode code, FindingSubject subject, long weight) {
        return ObservedFinding.of(new Finding(code, subject, subject.name(), "remedy").withWeight(weight));
    }

    private static ObservedFinding finding(FindingCode code, FindingSubject subject) {
        return finding(code, subject, 0);
    }

    private static DiagnosisView view(FindingDigest digest, Access access) {
        return DiagnosisView.of("n1", List.of(), digest, access);
    }

    /** Several nodes report the same queue, as the leaders of its shards do. */
    @Test
    void boundingOnEachNodeGivesTheSameReportAsBoundingOnce() {
        Seeds.count(200).forEach(seed -> {
            var random = new SeededRandom(seed);
            var all = new ArrayList<ObservedFinding>();
            var parts = new ArrayList<FindingDigest>();
            for (int node = 0; node < 3; node++) {
                var own = IntStream.range(0, random.below(30))
                        .mapToObj(_ -> finding(
                                random.pick(List.of(QUEUE_FULL, DEAD_LETTERS)),
                                FindingSubject.queue("q" + random.below(12)),
                                random.below(8)))
                        .toList();
                all.addAll(own);
                var json = JsonMapper.shared().writeValueAsString(FindingDigest.of(own));
                parts.add(JsonMapper.shared().readValue(json, FindingDigest.class));
            }

            var merged = FindingDigest.merge(parts);

            assertThat(merged).isEqualTo(FindingDigest.of(all));
            for (var code : List.of(QUEUE_FULL, DEAD_LETTERS)) {
                var ofCode = all.stream().filter(one -> one.code() == code);
                long subjects =
                        ofCode.map(one -> one.finding().subject()).distinct().count();
                assertThat(merged.shown().stream().filter(one -> one.code() == code))
                        .hasSize((int) Math.min(5, subjects));
                assertThat(view(merged, Access.ALL).count(code.word(), "warning"))
                        .isEqualTo(subjects);
            }
        });
    }

    @Test
    void causesComeFirstAndThenTheHighestWeights() {
        var digest = FindingDigest.of(List.of(
                finding(DEAD_LETTERS, FindingSubject.queue("few"), 1),
                finding(DEAD_LETTERS, FindingSubject.queue("many"), 9),
                finding(NODE_DOWN, FindingSubject.node("n3"))));

        assertThat(digest.shown()).extracting(one -> one.finding().summary()).containsExactly("n3", "many", "few");
    }

    @Test
    void deadNodeHidesOnlyItsOwnSilence() {
        var all = List.of(
                finding(NODE_DOWN, FindingSubject.node("n3")),
                finding(DIAGNOSIS_INCOMPLETE, FindingSubject.node("n3")),
                finding(DIAGNOSIS_INCOMPLETE, FindingSubject.node("n2")));

        assertThat(FindingDigest.of(all).withoutEffectsOf(all).shown()).containsExactly(all.get(0), all.get(2));
    }

    @Test
    void hiddenEffectsAreNotCountedEither() {
        var stalled = IntStream.range(0, 9)
                .mapToObj(cache -> finding(WRITE_BACK_STALLED, FindingSubject.of("cache", "c" + cache)))
                .toList();
        var cause = finding(REDIS_UNAVAILABLE, FindingSubject.of("redis", "caches"));

        assertThat(FindingDigest.of(stalled).withoutEffectsOf(List.of(cause)))
                .isEqualTo(new FindingDigest(List.of(), Map.of()));
    }

    @Test
    void hidingNeverLowersTheStatusNorChangesTheResultOfDoctor() {
        for (var name : Set.of("n1", "state-memory", "no-leader", "queue-full", "store-behind", "session-limit")) {
            var subject = FindingSubject.node(name);
            for (var cause : FindingCode.values()) {
                for (var effect : FindingCode.values()) {
                    var one = finding(cause, subject).finding();
                    var other = finding(effect, subject).finding();
                    if (FindingCauses.explains(one, other)) {
                        assertThat(cause).as("order of %s", effect).isLessThan(effect);
                        assertThat(cause.severity()).isGreaterThanOrEqualTo(effect.severity());
                        assertThat(cause.failsDoctor() || !effect.failsDoctor())
                                .as("%s hides %s", cause, effect)
                                .isTrue();
                    }
                }
            }
        }
    }

    @Test
    void statusIsTheHighestSeverityWithoutNotes() {
        var note = finding(QUEUE_PAUSED, FindingSubject.queue("jobs"));
        var warning = finding(DEAD_LETTERS, FindingSubject.queue("jobs"));
        var critical = finding(MEMORY_FULL, FindingSubject.node("n1"));

        assertThat(note.severity()).isEqualTo(Severity.NOTE);
        assertThat(List.of(
                        List.<ObservedFinding>of(), List.of(note), List.of(note, warning), List.of(warning, critical)))
                .extracting(all -> view(FindingDigest.of(all), Access.ALL).status())
                .containsExactly("ok", "ok", "warning", "critical");
    }

    @Test
    void onlyUnrestrictedOperatorsSeeTheOperatorDetail() {
        var finding = new Finding(MEMORY_FULL, FindingSubject.node("n1"), "Full.", "Delete.")
                .withOperatorDetail("Largest consumer: queue secret.");
        var digest = FindingDigest.of(List.of(ObservedFinding.of(finding)));

        assertThat(List.of(
                        Access.parse("operator", List.of()),
                        Access.parse("writer", List.of()),
                        Access.parse("admin", List.of("queue:team-a."))))
                .extracting(access -> view(digest, access).findings().getFirst().summary())
                .containsExactly("Full. Largest consumer: queue secret.", "Full.", "Full.");
    }
}
