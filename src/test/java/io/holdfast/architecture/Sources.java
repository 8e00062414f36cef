package io.holdfast.architecture;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Checks that need source files: file length and package documentation. */
final class Sources {

    /** The limit is generous, so that no class has to be split artificially. Most files are far shorter. */
    static final int LINES_MAX = 450;

    private static final String PACKAGE = "package-info.java";
    /** A Javadoc comment with a complete sentence, then {@code @NullMarked}, then the package declaration. */
    private static final Pattern DESCRIBED = Pattern.compile(
            "\\A/\\*\\*\\s[^@]*?\\p{Alnum}[^@]*?\\.[\\s*].*\\*/\\s+@NullMarked\\s+package .*", Pattern.DOTALL);

    private Sources() {}

    /** Returns the files that exceed the line limit. */
    static List<Path> tooLong(Path root) {
        return javaFiles(root).filter(file -> lines(file) > LINES_MAX).toList();
    }

    /** Returns the packages that lack a documented, null-marked package-info.java. */
    static List<Path> withoutDescription(Path root) {
        var found = new ArrayList<Path>();
        for (var folder : javaFiles(root).map(Path::getParent).distinct().toList()) {
            var description = folder.resolve(PACKAGE);
            if (!Files.exists(description)
                    || !DESCRIBED.matcher(read(description)).matches()) {
                found.add(folder);
            }
        }
        return found;
    }

    private static Stream<Path> javaFiles(Path root) {
        try (var files = Files.walk(root)) {
            return files.filter(file -> file.toString().endsWith(".java")).toList().stream();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static long lines(Path file) {
        return read(file).lines().count();
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
