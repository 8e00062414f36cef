package io.holdfast.diagnosis;

import java.util.List;
import org.springframework.util.StringUtils;

/**
 * One thing that is wrong, with its remedy. The summary, the remedy and the command are shown to everyone who may read
 * the subject, so they must name no other resource.
 *
 * @param command the arguments of a {@code holdfast} command that applies the remedy; empty if there is none
 * @param operatorDetail a further sentence that only unrestricted operators see; may be empty
 * @param weight of the findings with one code, those with the highest weight are reported
 */
public record Finding(
        FindingCode code,
        FindingSubject subject,
        String summary,
        String remedy,
        List<String> command,
        String operatorDetail,
        long weight) {

    /** The aspect of a problem that has a status of 500 or more. */
    public static final String SERVER_ERROR = "server-error";

    /** Begins the aspect of a setting that is only a risk, and that {@code doctor} accepted in earlier releases. */
    public static final String BOOT_SETTING = "the Spring Boot property ";

    public Finding(FindingCode code, FindingSubject subject, String summary, String remedy) {
        this(code, subject, summary, remedy, List.of(), "", 0);
    }

    /**
     * Converts a message of the form "cause; remedy", which is also logged or shown in the cluster status.
     *
     * @param introduction the start of the summary, which the cause continues
     */
    public static Finding ofMessage(FindingCode code, FindingSubject subject, String introduction, String message) {
        var parts = message.split("[;.] ", 2);
        return new Finding(
                code,
                subject.withAspect(parts[0]),
                introduction + parts[0] + '.',
                StringUtils.capitalize(parts[1]) + '.');
    }

    public Finding withCommand(String... arguments) {
        return new Finding(code, subject, summary, remedy, List.of(arguments), operatorDetail, weight);
    }

    public Finding withOperatorDetail(String sentence) {
        return new Finding(code, subject, summary, remedy, command, sentence, weight);
    }

    public Finding withWeight(long value) {
        return new Finding(code, subject, summary, remedy, command, operatorDetail, value);
    }

    /** Whether {@code holdfast doctor} exits with 1. */
    public boolean failsDoctor() {
        return switch (code) {
            case REQUESTS_FAILING -> subject.aspect().equals(SERVER_ERROR);
            case SETTING_INVALID -> !subject.aspect().startsWith(BOOT_SETTING);
            default -> code.failsDoctor();
        };
    }
}
