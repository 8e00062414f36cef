package io.holdfast.cli.security;

import static io.holdfast.cli.core.CommandFailure.failed;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.holdfast.cli.core.Digests;
import io.holdfast.cli.core.Invocation;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Verifies an audit log, in which each line begins with the hash of the previous one. */
public final class AuditCommand {

    private static final Pattern FIRST_MEMBERS =
            Pattern.compile("\\{\"previous\":\"[0-9a-f]*\",\"number\":([0-9]{1,18})");

    private final Invocation invocation;
    private String lastHash = "";

    private record LogFile(String name, long firstNumber) {}

    public AuditCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Command(
            name = "audit verify",
            description = "verify the hash chain of an audit log and its rotated files, given in any order")
    public void verify(@Parameters(paramLabel = "FILE", arity = "1..*") List<String> names) throws IOException {
        var files = new ArrayList<LogFile>();
        for (var name : names) {
            try (var input = open(name)) {
                var members = FIRST_MEMBERS.matcher(new String(readLine(input), ISO_8859_1));
                files.add(new LogFile(name, members.lookingAt() ? Long.parseLong(members.group(1)) : Long.MAX_VALUE));
            }
        }
        files.sort(Comparator.comparingLong(LogFile::firstNumber));
        for (var file : files) {
            invocation.output().say(file.name() + ": " + follow(file.name()) + " lines follow one another.");
        }
        invocation
                .output()
                .say("The last one hashes to " + lastHash
                        + ": where that was written down elsewhere, nothing was cut off the end.");
    }

    /** Continues the chain through a file, and returns the number of its lines. */
    private long follow(String name) throws IOException {
        var digest = Digests.sha256();
        long count = 0;
        try (var input = open(name)) {
            for (var line = readLine(input); line.length > 0; line = readLine(input)) {
                count++;
                if (line[line.length - 1] != '\n') {
                    throw failed(name + ": the last line is incomplete");
                }
                if (!lastHash.isEmpty()
                        && !new String(line, ISO_8859_1).startsWith("{\"previous\":\"" + lastHash + '"')) {
                    throw failed(name + ": line " + count
                            + " breaks the hash chain: the previous line was modified, or lines were removed");
                }
                lastHash = HexFormat.of().formatHex(digest.digest(line));
            }
        }
        return count;
    }

    private InputStream open(String name) throws IOException {
        return new BufferedInputStream(Files.newInputStream(invocation.shell().readable(name)));
    }

    /** Returns the exact bytes of a line with its line feed; none at the end. */
    private static byte[] readLine(InputStream input) throws IOException {
        var line = new ByteArrayOutputStream();
        for (int next; (next = input.read()) >= 0; ) {
            line.write(next);
            if (next == '\n') {
                break;
            }
        }
        return line.toByteArray();
    }
}
