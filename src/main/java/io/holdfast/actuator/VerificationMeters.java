package io.holdfast.actuator;

import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.cluster.ReplicaVerdict;
import io.holdfast.cluster.ReplicaVerification;
import io.holdfast.cluster.ReplicaVerification.ReplicaReport;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.springframework.stereotype.Component;

/** Metrics of replica verification. A node reports only on its own replicas. */
@Component
class VerificationMeters implements MeterBinder {

    private static final String GROUP = "group";

    private final CoordinationGroup coordinationGroup;
    private final ReplicaVerification verification;

    VerificationMeters(CoordinationGroup coordinationGroup, ReplicaVerification verification) {
        this.coordinationGroup = coordinationGroup;
        this.verification = verification;
    }

    @Override
    public void bindTo(MeterRegistry meters) {
        coordinationGroup.view().groups().forEach(group -> bind(meters, group.group()));
        for (var cause : List.of(ReplicaVerdict.DIVERGED, ReplicaVerdict.CONFLICTING)) {
            Gauge.builder(
                            "holdfast.quarantines",
                            () -> verification.own().quarantined().stream()
                                    .filter(data -> data.cause() == cause)
                                    .count())
                    .description("Directories of data that this node has moved aside before a rebuild")
                    .tag("cause", cause.name().toLowerCase(Locale.ROOT))
                    .register(meters);
        }
    }

    private void bind(MeterRegistry meters, String group) {
        for (var verdict : ReplicaVerdict.values()) {
            Gauge.builder(
                            "holdfast.replica.verdict",
                            () -> replica(group)
                                            .filter(own -> own.verdict() == verdict)
                                            .isPresent()
                                    ? 1
                                    : 0)
                    .description("1 for the verdict on this node's replica of the group, 0 for the others")
                    .tag(GROUP, group)
                    .tag("verdict", verdict.name().toLowerCase(Locale.ROOT))
                    .register(meters);
        }
        Gauge.builder(
                        "holdfast.replica.verdict.age",
                        () -> replica(group)
                                .filter(own -> own.ageMillis() >= 0)
                                .map(own -> own.ageMillis() / 1e3)
                                .orElse(Double.NaN))
                .description("Time since this node's replica of the group was last compared with a majority")
                .baseUnit("seconds")
                .tag(GROUP, group)
                .register(meters);
    }

    private Optional<ReplicaReport> replica(String group) {
        return verification.own().replicas().stream()
                .filter(replica -> replica.group().equals(group))
                .findFirst();
    }
}
