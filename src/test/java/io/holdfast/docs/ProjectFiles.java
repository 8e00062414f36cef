package io.holdfast.docs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Lists source files, skipping hidden files, build output and the frozen fixtures of releases. */
public final class ProjectFiles {

    private static final Pattern SKIPPED = Pattern.compile("\\..*|target|node_modules|releases");

    private ProjectFiles() {}

    public static List<Path> under(String... roots) throws IOException {
        var files = new ArrayList<Path>();
        for (var root : roots) {
            collect(Path.of(root), files);
        }
        return files;
    }

    private static void collect(Path path, List<Path> files) throws IOException {
        if (!Files.isDirectory(path)) {
            files.add(path);
            return;
        }
        try (var children = Files.newDirectoryStream(path)) {
            for (var child : children) {
                if (!SKIPPED.matcher(child.getFileName().toString()).matches()) {
                    collect(child, files);
                }
            }
        }
    }
}
