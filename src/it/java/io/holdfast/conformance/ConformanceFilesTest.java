package io.holdfast.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ConformanceFilesTest {

    private static final int RULES = 40;

    @Test
    void everyRuleHasAScenarioAndAnEditThatBreaksIt() throws IOException {
        assertThat(BrokenRule.all())
                .extracting(it ->
                        Scenario.named(it.scenario()).definition().get("rule").asInt())
                .hasSameElementsAs(IntStream.rangeClosed(1, RULES).boxed().toList());
        for (var broken : BrokenRule.all()) {
            assertThat(broken.source()).as("%s", broken).containsOnlyOnce(broken.find());
        }
    }

    @Test
    void everyExceptionNamesAScenario() throws IOException {
        var scenarios = Scenario.all();
        for (var adapter : Adapter.all()) {
            for (var exception : adapter.declaration().path("exceptions").propertyNames()) {
                assertThat(scenarios).as(exception).anyMatch(it -> it.name().matches(exception));
            }
        }
    }
}
