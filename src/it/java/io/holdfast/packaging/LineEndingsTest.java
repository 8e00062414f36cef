package io.holdfast.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code .gitattributes} with the usual Git setting on Windows. */
@DisabledOnOs(OS.WINDOWS)
class LineEndingsTest {

    @Test
    void cloneWithAutocrlfHasTheOriginalBytes(@TempDir Path home) throws Exception {
        var repository = new ScratchRepository(
                home, ".gitattributes .mvn mvnw mvnw.cmd holdfast holdfast.cmd docker/trim pom.xml");
        repository.output("""
                for fixtures in src/test/resources/{golden,releases}; do
                  mkdir -p $fixtures
                  printf 'mixed\\r\\nendings\\n' >$fixtures/sample.txt
                done
                git add .
                git commit -qm fixtures
                git clone -q -c core.autocrlf=true . ../clone
                """);

        assertThat(repository.run("diff -rq -x .git . ../clone").output()).isEmpty();
    }
}
