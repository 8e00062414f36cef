package io.holdfast.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.testing.Concurrent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks the naming rules of CONTRIBUTING.md in every source tree, whether or not this build compiles it. */
@Concurrent
class SourceWordingTest {

    private static final Pattern COMMENT_OR_LITERAL = Pattern.compile(
            "\"\"\".*?\"\"\"|\"(?:\\\\.|[^\"\\\\])*+\"|'(?:\\\\.|[^'\\\\])++'|/\\*.*?\\*/|//[^\\n]*", Pattern.DOTALL);
    private static final Pattern TEST_METHOD = Pattern.compile("@\\w*Test(?:Factory)?\\b[^;]*?(?:void|>) (\\w+)\\(");
    private static final Pattern VAGUE_START = Pattern.compile("(so|what|who|whoever)[A-Z]");
    private static final Pattern IDENTIFIER = Pattern.compile("\\w+");
    private static final Pattern WORD_BOUNDARY = Pattern.compile("_|(?<=[a-z0-9])(?=[A-Z])");

    /** Metaphors that were replaced by standard terms. "Wishes" is not listed, because it is a field of the HTTP API. */
    private static final Set<String> RETIRED_WORDS = Set.of(
            "glance", "glimpse", "larder", "outrun", "patience", "roster", "setback", "shelf", "testimony", "wish");

    @Test
    void noTestNameBeginsWithSoWhatOrWho() throws IOException {
        assertThat(findInSources(SourceWordingTest::vagueTestNames)).isEmpty();
    }

    @Test
    void noIdentifierContainsARetiredWord() throws IOException {
        assertThat(findInSources(SourceWordingTest::retiredIdentifiers)).isEmpty();
    }

    @Test
    void vagueNamesAreDetectedOnTestMethodsOnly() {
        var source = """
                @Test void soHasSilence() { run(); }
                @Test void softPurgeKeepsEntries() { run(); }
                void whoLeads() { run(); }
                @ParameterizedTest @ValueSource(strings = {"a;b"}) void whatIsLeft(String text) { run(); }
                """;

        assertThat(vagueTestNames(source)).containsExactly("soHasSilence", "whatIsLeft");
    }

    @Test
    void retiredWordsAreDetectedInIdentifiersOnly() {
        var source = "long PATIENCE_MILLIS = onShelf('\"', \"wish\", swish); // at a glance";

        assertThat(retiredIdentifiers(source)).containsExactly("PATIENCE_MILLIS", "onShelf");
    }

    private static Stream<String> vagueTestNames(String source) {
        return TEST_METHOD
                .matcher(code(source))
                .results()
                .map(method -> method.group(1))
                .filter(name -> VAGUE_START.matcher(name).lookingAt());
    }

    private static Stream<String> retiredIdentifiers(String source) {
        return IDENTIFIER
                .matcher(code(source))
                .results()
                .map(MatchResult::group)
                .distinct()
                .filter(name -> WORD_BOUNDARY
                        .splitAsStream(name)
                        .anyMatch(word -> RETIRED_WORDS.contains(word.toLowerCase(Locale.ROOT))));
    }

    private static String code(String source) {
        return COMMENT_OR_LITERAL.matcher(source).replaceAll(" ");
    }

    private static List<String> findInSources(Function<String, Stream<String>> check) throws IOException {
        try (var trees = Files.list(Path.of("src"))) {
            return trees.map(tree -> tree.resolve("java"))
                    .filter(Files::isDirectory)
                    .flatMap(Sources::javaFiles)
                    .flatMap(file -> check.apply(Sources.read(file)).map(name -> file.getFileName() + ": " + name))
                    .toList();
        }
    }
}
