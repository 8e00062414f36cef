package io.holdfast.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/** One response of {@code GET /api/v1/cluster/diagnosis}. */
public record DiagnosisReport(JsonNode json) {

    /** A little more than the free share below which a disk is low, because nodes keep a reserve. */
    private static final double LOW_DISK_SHARE = 0.22;

    /** One finding of a report. */
    public record Item(JsonNode json) {

        public String code() {
            return json.path("code").asString();
        }

        public String severity() {
            return json.path("severity").asString();
        }

        /** The kind and the name, as in {@code node n3}; only the kind if there is no name. */
        public String subject() {
            var subject = json.path("subject");
            return (subject.path("kind").asString() + ' ' + subject.path("name").asString()).strip();
        }

        public String summary() {
            return json.path("summary").asString();
        }

        public String remedy() {
            return json.path("remedy").asString();
        }

        public List<String> command() {
            return strings(json.path("command"));
        }

        public boolean is(FindingCode code) {
            return code().equals(code.word());
        }

        /** Whether this is neither a note, nor true of the machine on which the tests run. */
        public boolean isProblem() {
            var disk = new File(".");
            boolean isDiskLow = disk.getUsableSpace() < disk.getTotalSpace() * LOW_DISK_SHARE;
            return !severity().equals("note")
                    && !is(FindingCode.CPU_LOW)
                    && !(isDiskLow && (is(FindingCode.DISK_LOW) || is(FindingCode.DISK_FULL)));
        }

        @Override
        public String toString() {
            return "%s %s (%s): %s %s".formatted(severity(), code(), subject(), summary(), remedy());
        }
    }

    public String status() {
        return json.path("status").asString();
    }

    public List<String> missing() {
        return strings(json.path("missing"));
    }

    public List<Item> findings() {
        return json.path("findings").valueStream().map(Item::new).toList();
    }

    public List<Item> findings(FindingCode code) {
        return findings().stream().filter(item -> item.is(code)).toList();
    }

    /** @param subject as returned by {@link Item#subject} */
    public Optional<Item> find(FindingCode code, String subject) {
        return findings(code).stream()
                .filter(item -> item.subject().equals(subject))
                .findFirst();
    }

    public DiagnosisReport assertWithout(FindingCode... codes) {
        for (var code : codes) {
            assertThat(findings(code)).as("%s in %s", code.word(), this).isEmpty();
        }
        return this;
    }

    private static List<String> strings(JsonNode array) {
        return array.valueStream().map(JsonNode::asString).toList();
    }

    @Override
    public String toString() {
        return "%s on %s, missing %s".formatted(status(), json.path("node").asString(), missing())
                + findings().stream().map(item -> "\n  " + item).collect(Collectors.joining());
    }
}
