package io.holdfast.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code tools/packages/release} on the project's versioned files, with stubs in place of the build tools. */
@EnabledOnOs(OS.LINUX)
class ReleaseScriptTest {

    private ScratchRepository repository;

    @BeforeEach
    void createRepository(@TempDir Path home) throws Exception {
        repository = new ScratchRepository(
                home,
                ".gitattributes .gitignore tools/packages/release tools/packages/libraries.sh src/main/filtered"
                        + " README.md docs/guides docs/reference docs/start tools/packages/build-image Dockerfile docker"
                        + " k8s/chart/*.yaml pom.xml bench/pom.xml clients/java/pom.xml clients/java/*/pom.xml"
                        + " clients/python/pyproject.toml clients/typescript/package*.json clients/*/README.md");
        repository.output("""
                stub() { printf '#!/usr/bin/env bash\\n%s\\n' "$2" >"$1"; chmod +x "$1"; }
                mkdir -p ~/bin docs/site
                for tool in docker helm dpkg-deb objcopy npm python3; do stub ~/bin/$tool 'echo "${0##*/} $*" >>~/calls'; done
                stub ~/bin/jlink 'echo 25.0.1'
                stub ~/bin/jar 'touch "$2"'
                stub docs/site/build 'mkdir -p docs/site/target/html; cp docs/reference/clients.md docs/site/target/html'
                stub tools/packages/check-jar 'test -f target/holdfast-layers.jar'
                stub tools/packages/build 'mkdir target/packages; touch target/packages/holdfast.{tar.gz,deb}'
                stub mvnw 'for module in clients/java/holdfast-*; do
                    mkdir -p target $module/target
                    touch target/holdfast{,-layers}.jar $module/target/${module##*/}-1.2.0-RC1{,-sources,-javadoc}.jar
                  done
                  touch clients/java/holdfast-cli/target/holdfast{,-cli.jar}
                  echo "mvnw $*" >>~/calls'
                git add .
                git commit -qm stubs
                """);
    }

    @Test
    void versionAndCommitAreSetInTheArtifactsButNotInTheCheckout() throws Exception {
        // In a source archive, the placeholders have been replaced already.
        var archived = repository.output("sed -n 's/^archive=//p' src/main/filtered/META-INF/commit.properties");
        var head = repository.output("git rev-parse HEAD");
        var commit = archived.startsWith("$") ? head : archived;

        repository.output("tools/packages/release 1.2.0-RC1; tar -C ~ -xzf target/dist/*/*-source.tar.gz");

        assertThat(repository.output("git status --porcelain")).isEmpty();
        assertThat(repository.output(
                        "cd ~/holdfast-*; cat $(find . -name pom.xml -o -name Chart.yaml -o -name '*.properties')"))
                .contains("<version>1.2.0-RC1</version>", "appVersion: 1.2.0-RC1", "archive=" + commit)
                .doesNotContain("-SNAPSHOT");
        assertThat(repository.output("cd ~/holdfast-*/clients; cat python/* typescript/*"))
                .contains("version = \"1.2.0rc1\"", "\"version\": \"1.2.0-RC1\"")
                .doesNotContain("-SNAPSHOT");
        assertThat(repository.output("cat ~/calls"))
                .contains("REVISION=" + head, "-t holdfast:1.2.0-RC1", "python3 -m hatchling build", "npm pack")
                .contains("-pl holdfast-cli -am package -Dholdfast.commit=" + head)
                .doesNotContain(" push ");
        assertThat(repository.output("cd target/dist/*; sha256sum -c SHA256SUMS"))
                .contains(
                        "holdfast-1.2.0-RC1.jar: OK",
                        "holdfast: OK",
                        "holdfast-cli.jar: OK",
                        "holdfast-clients-1.2.0-RC1.pom: OK",
                        "holdfast-test-server-1.2.0-RC1.jar: OK",
                        "holdfast-test-server-1.2.0-RC1-sources.jar.sha1: OK",
                        "holdfast-spring-boot-test-1.2.0-RC1.jar: OK",
                        "holdfast-client-1.2.0-RC1-javadoc.jar: OK");
        assertThat(repository.output("tar -xOzf target/dist/*/*-site.tar.gz"))
                .contains("1.2.0-RC1")
                .doesNotContain("-SNAPSHOT");
    }

    @Test
    void pomAndChartNameThePublishedLocations() throws Exception {
        repository.output("HOLDFAST_SOURCE_URL=https://example.org/holdfast"
                + " HOLDFAST_IMAGE_REPOSITORY=example.org/images/holdfast tools/packages/release 1.2.0-RC1");

        assertThat(repository.output("cat target/dist/*/maven/io/holdfast/holdfast-clients/*/*.pom"))
                .contains("<connection>scm:git:https://example.org/holdfast</connection>", "<developers>");
        assertThat(repository.output("tar -xOzf target/dist/*/*-source.tar.gz --wildcards '*/values.yaml'"))
                .contains("repository: example.org/images/holdfast");
    }

    @Test
    void readmesOfThePackagesLinkToThePublishedSources() throws Exception {
        repository.output("""
                echo 'case $* in pack*|-m*) cat README.md >>~/packed ;; esac' | tee -a ~/bin/npm ~/bin/python3
                HOLDFAST_SOURCE_URL=https://example.org/holdfast tools/packages/release 1.2.0-RC1
                """);

        var tree = "](https://example.org/holdfast/blob/" + repository.output("git rev-parse HEAD");
        assertThat(repository.output("cat ~/packed"))
                .contains(tree + "/docs/guides/django.md)", tree + "/docs/guides/nestjs.md)")
                .contains(tree + "/clients/conformance/README.md)")
                .doesNotContain("](..");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "1.2", "v1.2.0", "1.02.0", "1.2.0-SNAPSHOT", "1.2.0+7", "1.2.0/a", "1.2.0 --push"})
    void invalidArgumentsAreRefused(String arguments) throws Exception {
        var outcome = repository.run("tools/packages/release " + arguments);

        assertThat(outcome.exitCode()).isEqualTo(2);
        assertThat(outcome.output()).contains("usage:");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            echo >>pom.xml                            | commit or stash
            touch untracked                           | commit or stash
            mv .git ..                                | not a Git checkout
            mkdir -p target/dist/1.2.0-RC1            | delete it
            echo false >>~/bin/docker                 | Docker engine does not respond
            sed -i s/25/21/ ~/bin/jlink               | JDK 25 is required
            echo >pom.xml; git commit -qam other      | cannot set the version in pom.xml
            echo false >>mvnw; git commit -qam broken | building the server
            ln -s $(type -P bash dirname uname) ~/bin; PATH=~/bin | install these programs first: git tar
            """)
    void failedReleaseLeavesNoFiles(String preparation, String message) throws Exception {
        var outcome = repository.run(preparation + "; tools/packages/release 1.2.0-RC1");

        assertThat(outcome.exitCode()).isOne();
        assertThat(outcome.output()).contains(message);
        assertThat(repository.output("find . -path './target/*' -type f")).isEmpty();
    }
}
