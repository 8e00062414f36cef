package io.holdfast.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Compares the settings of the clients, the starter and the help text with the request bodies of the HTTP API. */
class DeclaredSettingsTest {

    private static final String JAVA = "clients/java/holdfast-client/src/main/java/io/holdfast/client/";
    private static final String STARTER = "clients/java/holdfast-spring-boot-starter/src/main/java/io/holdfast/spring/";

    /** Clients set the session of a temporary queue themselves, and take a schedule's message as an argument. */
    private static final List<String> NOT_SETTINGS = List.of("session", "message");

    enum Kind {
        QUEUE("queue.web.DefineQueueRequest", "QueueSettings", "_queues.py", "queue.ts", "QueueSettings"),
        CACHE("cache.web.DefineCacheRequest", "CacheSettings", "_cache.py", "cache.ts", "CacheSettings"),
        RATE("queue.web.RateRequest", "Rate", "_queues.py", "queue.ts", "Rate"),
        SCHEDULE("queue.web.ScheduleRequest", "ScheduleSettings", "_queues.py", "queue.ts", "ScheduleOptions");

        private final String request;
        private final String type;
        private final String pythonFile;
        private final String typeScriptFile;
        private final String typeScriptType;

        Kind(String request, String type, String pythonFile, String typeScriptFile, String typeScriptType) {
            this.request = request;
            this.type = type;
            this.pythonFile = pythonFile;
            this.typeScriptFile = typeScriptFile;
            this.typeScriptType = typeScriptType;
        }

        List<String> settings() throws ClassNotFoundException {
            return Stream.of(Class.forName("io.holdfast." + request).getRecordComponents())
                    .map(RecordComponent::getName)
                    .filter(name -> !NOT_SETTINGS.contains(name))
                    .toList();
        }
    }

    @ParameterizedTest
    @EnumSource
    void javaClientHasEverySetting(Kind kind) throws Exception {
        assertThat(names(JAVA + kind.type + ".java", ".*", "with\\(\\s*\"(\\w+)\""))
                .hasSameElementsAs(kind.settings());
    }

    @ParameterizedTest
    @EnumSource
    void pythonClientHasEverySetting(Kind kind) throws Exception {
        var file = "clients/python/src/holdfast_client/" + kind.pythonFile;
        assertThat(names(file, "class " + kind.type + "\\(.*?\n\n\n", "\n +(\\w+):"))
                .hasSameElementsAs(kind.settings().stream()
                        .map(name -> name.replaceAll("[A-Z]", "_$0").toLowerCase(Locale.ROOT))
                        .toList());
    }

    @ParameterizedTest
    @EnumSource
    void typeScriptClientHasEverySetting(Kind kind) throws Exception {
        var file = "clients/typescript/src/" + kind.typeScriptFile;
        assertThat(names(file, "interface " + kind.typeScriptType + " .*?\n}", "\n +(\\w+)\\??:"))
                .hasSameElementsAs(kind.settings());
    }

    @Test
    void starterAppliesEveryQueueSetting() throws Exception {
        assertThat(names(STARTER + "QueueProperties.java", ".*", "settings\\.(\\w+)\\((?:Integer.parseInt\\()?\\1\\b"))
                .hasSameElementsAs(Kind.QUEUE.settings());
    }

    /** A declaration must not undo an operator's pause. */
    @Test
    void starterAppliesEveryScheduleSettingExceptThePause() throws Exception {
        var applied = names(STARTER + "ScheduleDeclaration.java", "Settings settings\\(.*", "schedule\\.(\\w+)\\(");
        assertThat(Stream.concat(applied.stream(), Stream.of("paused"))).hasSameElementsAs(Kind.SCHEDULE.settings());
    }

    @ParameterizedTest
    @CsvSource({"QUEUE, queue/QueueCommands.java", "CACHE, cache/CacheCommands.java"})
    void helpNamesEverySetting(Kind kind, String source) throws Exception {
        var file = "clients/java/holdfast-cli/src/main/java/io/holdfast/cli/" + source;
        assertThat(names(file, "Settings \\(\\w+ describe .*?\n\n", "(\\w+)")).containsAll(kind.settings());
    }

    /** Returns the first group of each match in a section of a file. */
    private static List<String> names(String file, String section, String name) throws IOException {
        var found = Pattern.compile(section, Pattern.DOTALL).matcher(Files.readString(Path.of(file)));
        assertThat(found.find()).as("%s contains %s", file, section).isTrue();
        return Pattern.compile(name)
                .matcher(found.group())
                .results()
                .map(match -> match.group(1))
                .toList();
    }
}
