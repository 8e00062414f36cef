package io.holdfast.docs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * A documented command and its documented output. In a block with {@code $} prompts, only the lines with a prompt are
 * commands; in other shell blocks, every line is. A block that begins with {@code #!} is a script, and one example.
 *
 * @param output the output shown below the command; empty if there is none
 */
record ShellExample(Path page, int line, String command, String output) {

    private static final String PROMPT = "$ ";
    private static final String SHEBANG = "#!/usr/bin/env bash\n";

    /** Matches a line that identifies its block as shell commands. */
    private static final Pattern SHELL = Pattern.compile(
            "(?:\\$ )?(?:[A-Z_]+=\\S* )*(?:\\./\\w|curl -|docker |kubectl |promtool |java -|openssl |export ).*");

    private static final Pattern FENCE = Pattern.compile("```(|sh|bash|console)");
    private static final String INDENT = "    ./";

    /** Returns the examples of a Markdown page, in order. */
    static List<ShellExample> of(Path page) throws IOException {
        var lines = Files.readAllLines(page);
        var found = new ArrayList<ShellExample>();
        for (int i = 0; i < lines.size(); i++) {
            if (lines.get(i).strip().startsWith("```")) {
                int end = i + 1;
                while (!lines.get(end).strip().startsWith("```")) {
                    end++;
                }
                // A block in a list item is indented like its fence.
                int indent = lines.get(i).indexOf('`');
                var block = lines.subList(i + 1, end).stream()
                        .map(line -> line.substring(Math.min(indent, line.length())))
                        .toList();
                var text = String.join("\n", block);
                if (text.startsWith(SHEBANG)) {
                    found.add(new ShellExample(page, i + 2, text, ""));
                } else if (FENCE.matcher(lines.get(i).strip()).matches()
                        && block.stream().anyMatch(line -> SHELL.matcher(line).matches())) {
                    addBlock(page, i + 2, block, found);
                }
                i = end;
            } else if (lines.get(i).startsWith(INDENT)) {
                found.add(new ShellExample(page, i + 1, lines.get(i).strip(), ""));
            }
        }
        return found;
    }

    private static void addBlock(Path page, int firstLine, List<String> block, List<ShellExample> found) {
        boolean prompted = block.stream().anyMatch(line -> line.startsWith(PROMPT));
        for (int i = 0; i < block.size(); i++) {
            int start = i;
            if (block.get(i).isBlank() || block.get(i).startsWith("#")) {
                continue;
            }
            var command = new StringBuilder(prompted ? block.get(i).substring(PROMPT.length()) : block.get(i));
            while (block.get(i).endsWith("\\")) {
                command.append('\n').append(block.get(++i));
            }
            var output = new ArrayList<String>();
            while (prompted && i + 1 < block.size() && !block.get(i + 1).startsWith(PROMPT)) {
                output.add(block.get(++i));
            }
            found.add(new ShellExample(
                    page,
                    firstLine + start,
                    command.toString(),
                    String.join("\n", output).strip()));
        }
    }

    boolean isScript() {
        return command.startsWith(SHEBANG);
    }

    String title() {
        return page + ":" + line + "  " + command.lines().findFirst().orElseThrow();
    }
}
