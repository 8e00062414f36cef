package io.holdfast.web.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.core.Limit;
import io.holdfast.diagnosis.FindingCode;
import io.holdfast.queue.ScheduleHistory.SkipReason;
import io.holdfast.queue.WaitReason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Fails when a state that can stop work is added without a finding. {@code finding-coverage.txt} assigns each such state
 * its findings, or a reason for having none. The tests of the rules check that the findings are produced.
 */
class FindingCoverageTest {

    private static final Path TABLE = Path.of("src/test/resources/finding-coverage.txt");
    private static final Path MANUAL = Path.of("docs/operate/alerts.md");

    /** A request with any other status is wrong in itself, or has its answer. */
    private static final Pattern LASTING_PROBLEM = Pattern.compile("(?m)^\\| `(.+?)` \\| (409|429|5\\d\\d) \\|");

    private static final List<String> CODES =
            Stream.of(FindingCode.values()).map(FindingCode::word).toList();

    /** The findings of each state of a kind; empty if the table gives a reason instead. */
    private static Map<String, List<String>> table(String kind) throws IOException {
        var findings = new TreeMap<String, List<String>>();
        for (var row : Files.readString(TABLE).replace("\n  ", " ").lines().toList()) {
            if (row.startsWith(kind + ' ')) {
                var sides = row.substring(kind.length()).strip().split(" +-> +", 2);
                var codes = sides[1].startsWith("none: ") ? List.<String>of() : List.of(sides[1].split(" "));
                assertThat(CODES).containsAll(codes);
                for (var state : sides[0].split(" +", -1)) {
                    assertThat(findings.put(state, codes)).as(state).isNull();
                }
            }
        }
        return findings;
    }

    private static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    @Test
    void everyLimitIsListedAndHasAFindingIfItRejectsRequests() throws IOException {
        var table = table("limit");

        assertThat(table.keySet())
                .as("limits in " + TABLE)
                .hasSameElementsAs(
                        Stream.of(Limit.values()).map(FindingCoverageTest::word).toList());
        for (var limit : Limit.values()) {
            assertThat(table.get(word(limit)).isEmpty())
                    .as(word(limit))
                    .isEqualTo(limit.whenFull() == Limit.WhenFull.RECYCLES);
        }
    }

    @Test
    void everyReasonForWaitingOrSkippingHasAFinding() throws IOException {
        assertThat(table("wait"))
                .containsOnlyKeys(Stream.of(WaitReason.values())
                        .map(FindingCoverageTest::word)
                        .toList())
                .doesNotContainValue(List.of());
        assertThat(table("skip"))
                .containsOnlyKeys(Stream.of(SkipReason.values())
                        .map(FindingCoverageTest::word)
                        .toList())
                .doesNotContainValue(List.of());
    }

    /** {@code ProblemCodesPageTest} ensures that the manual has all codes. */
    @Test
    void everyProblemThatCanPersistIsListed() throws IOException {
        var problems = LASTING_PROBLEM
                .matcher(Files.readString(Path.of("docs/reference/problems.md")))
                .results()
                .flatMap(row -> Pattern.compile("`, `").splitAsStream(row.group(1)))
                .toList();

        assertThat(table("problem")).as("problems in " + TABLE).containsOnlyKeys(problems);
    }

    @Test
    void failingRequestsAreHiddenOnlyByTheListedFindings() throws IOException {
        table("problem")
                .forEach((problem, codes) -> assertThat(codes)
                        .as(problem)
                        .containsAll(FindingCauses.causesOfProblem(problem).stream()
                                .map(FindingCode::word)
                                .toList()));
    }

    @Test
    void manualHasASectionWithTheSeverityOfEachCode() throws IOException {
        var sections = new ArrayList<String>();
        Pattern.compile("(?m)^### ([a-z-]+)\\n(?:A warning for 10 s, and then )?(\\w+)\\.")
                .matcher(Files.readString(MANUAL))
                .results()
                .forEach(section ->
                        sections.add(section.group(1) + ' ' + section.group(2).toLowerCase(Locale.ROOT)));

        assertThat(sections)
                .containsExactlyInAnyOrderElementsOf(Stream.of(FindingCode.values())
                        .map(code -> code.word() + ' ' + code.severity().word())
                        .toList());
    }

    @Test
    void generalAlertExcludesOnlyCodesToWhichAnotherAlertRefers() throws IOException {
        var manual = Files.readString(MANUAL);
        var alerts = manual.substring(manual.indexOf("### HoldfastNotScraped"));
        var redis = manual.substring(manual.indexOf("## Redis"), manual.indexOf("## Prometheus alerts"));
        var excluded = Pattern.compile("code!~\"(.+?)\"")
                .matcher(Files.readString(Path.of("docker/prometheus/rules.yml")))
                .results()
                .flatMap(matcher -> Pattern.compile("\\|").splitAsStream(matcher.group(1)));

        assertThat(excluded)
                .isNotEmpty()
                .allMatch(CODES::contains)
                .allMatch(code -> alerts.contains("(#" + code + ')') || redis.contains("### " + code));
    }
}
