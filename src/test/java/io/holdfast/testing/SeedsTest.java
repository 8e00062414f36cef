package io.holdfast.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;

class SeedsTest {

    private static final String THOROUGH = "holdfast.thorough";
    private static final String SOAK = "holdfast.soak";
    private static final String EXTRA = "holdfast.extra-seeds-from";
    private static final Seeds SEEDS = Seeds.count(2).thorough(3).soak(4).including(50, 2);

    @Test
    void everyTierIncludesTheSeedsOfAnOrdinaryBuild() {
        assertThat(SEEDS.inEveryTier().toArray()).containsExactly(50, 2, 1);
        assertThat(selected(Map.of(THOROUGH, "false", SOAK, "false"))).containsExactly(50, 2, 1);
        assertThat(selected(Map.of(THOROUGH, "true"))).containsExactly(50, 2, 1, 3);
        assertThat(selected(Map.of(THOROUGH, "true", SOAK, "true"))).containsExactly(50, 2, 1, 3, 4);
    }

    @Test
    void extraSeedsFollowThoseOfTheTier() {
        assertThat(selected(Map.of(EXTRA, "70"))).containsExactly(50, 2, 1, 70, 71);
        assertThat(selected(Map.of(EXTRA, "70", SOAK, "true"))).containsExactly(50, 2, 1, 3, 4, 70, 71, 72);
    }

    @Test
    void aGivenSeedRunsAlone() {
        assertThat(selected(Map.of("seed", "-9", EXTRA, "70", SOAK, "true"))).containsExactly(-9);
    }

    @Test
    void aMalformedSeedIsRejected() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> selected(Map.of(EXTRA, "12ab")))
                .withMessage("-Dholdfast.extra-seeds-from must be a decimal integer, but is '12ab'");
    }

    @Test
    void aHigherTierCannotHaveFewerSeeds() {
        assertThatIllegalArgumentException().isThrownBy(() -> SEEDS.thorough(1));
        assertThatIllegalArgumentException().isThrownBy(() -> SEEDS.soak(2));
    }

    @Test
    void aFailureReportsItsSeed() {
        assertThatThrownBy(() -> SEEDS.forEach(seed -> {
                    throw new IllegalStateException("at " + seed);
                }))
                .hasMessageMatching("-Dseed=(-?\\d+) fails: .* at \\1")
                .hasCauseInstanceOf(IllegalStateException.class);
    }

    @Test
    void detectionCountsOnlyWithASeedThatEveryTierRuns() {
        assertThatCode(() -> SEEDS.assertDetects("a bug", 9, seed -> seed == 50))
                .doesNotThrowAnyException();
        assertThatThrownBy(() -> SEEDS.assertDetects("a bug", 9, seed -> seed == 3))
                .hasMessage("no seed of an ordinary build detects a bug; include seed 3");
        assertThatThrownBy(() -> SEEDS.assertDetects("a bug", 9, _ -> false))
                .hasMessageEndingWith("nor does any up to 9");
    }

    /** Without the tag, nothing would run the thorough and extra seeds of a class. */
    @Test
    void everyClassThatUsesSeedsIsTagged() throws IOException {
        var untagged = new ArrayList<Path>();
        try (var files = Files.walk(Path.of("src/test/java"))) {
            for (var file :
                    files.filter(path -> path.toString().endsWith(".java")).toList()) {
                var lines = Files.readAllLines(file);
                if (lines.contains("import " + Seeds.class.getName() + ";") && !lines.contains("@Randomized")) {
                    untagged.add(file);
                }
            }
        }

        assertThat(untagged).as("classes that need @Randomized").isEmpty();
    }

    private static long[] selected(Map<String, String> options) {
        var properties = new Properties();
        properties.putAll(options);
        return SEEDS.selectedBy(properties).toArray();
    }
}
