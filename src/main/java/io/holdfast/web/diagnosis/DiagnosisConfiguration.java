package io.holdfast.web.diagnosis;

import io.holdfast.concurrent.PeriodicScheduler;
import io.holdfast.concurrent.PeriodicTask;
import io.holdfast.concurrent.PeriodicWork;
import io.holdfast.diagnosis.DiagnosisProperties;
import io.holdfast.diagnosis.FindingSource;
import java.util.List;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Examines this node periodically. */
@Configuration(proxyBeanMethods = false)
@EnableConfigurationProperties(DiagnosisProperties.class)
class DiagnosisConfiguration {

    @Bean
    NodeExaminer nodeExaminer(List<FindingSource> sources, DiagnosisProperties thresholds) {
        return new NodeExaminer(sources, thresholds);
    }

    @Bean
    PeriodicTask findingObservation(PeriodicScheduler scheduler, ClusterDiagnosis diagnosis) {
        return scheduler.task(PeriodicWork.FINDINGS, diagnosis::observe);
    }
}
