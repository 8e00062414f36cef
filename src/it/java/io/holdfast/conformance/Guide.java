package io.holdfast.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** A page of the manual with complete programs, each of which names its file in a comment on its first line. */
record Guide(String name, String markdown) {

    private static final Pattern SOURCE =
            Pattern.compile("(?ms)^```(?:java|properties|python|typescript)\\n((?://|#) (\\S+)\\n.*?)^```");
    private static final Pattern OUTPUT = Pattern.compile("(?ms)^```text\\n(.*?)^```");

    static Guide read(String name) throws IOException {
        return new Guide(name, Files.readString(Path.of("docs", "guides", name + ".md")));
    }

    List<String> files() {
        return SOURCE.matcher(markdown).results().map(it -> it.group(2)).toList();
    }

    void extractTo(Path directory) throws IOException {
        for (var source : SOURCE.matcher(markdown).results().toList()) {
            Files.writeString(directory.resolve(source.group(2)), source.group(1));
        }
    }

    /** Returns the output that the page shows for its programs. */
    String output() {
        assertThat(outputs()).as("the outputs that %s shows", name).isNotEmpty();
        return outputs().getFirst();
    }

    List<String> outputs() {
        return OUTPUT.matcher(markdown).results().map(it -> it.group(1)).toList();
    }
}
