package com.example;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.test.AutoConfigureHoldfast;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@SpringBootTest
@AutoConfigureHoldfast
@ExtendWith(OutputCaptureExtension.class)
class ApplicationTest {

    @Test
    void reportsOnce(@Autowired Application application, CapturedOutput output) {
        application.report();
        application.report(); // such as on another instance
        assertThat(output).containsOnlyOnce("The report is ready.");
    }
}
