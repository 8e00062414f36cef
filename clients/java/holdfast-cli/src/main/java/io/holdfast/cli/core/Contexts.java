package io.holdfast.cli.core;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The saved connection settings: one file for each cluster, and the name of the current context. */
public final class Contexts {

    private static final String SUFFIX = ".context";

    /** Connection settings, each of which is empty if it is not set. */
    public record Context(String url, String key, String ca) {

        Context orElse(Context other) {
            return new Context(
                    url.isEmpty() ? other.url : url, key.isEmpty() ? other.key : key, ca.isEmpty() ? other.ca : ca);
        }
    }

    private final Path directory;
    private final Path inUse;
    private final String self;

    public Contexts(Shell shell, String self) {
        var home = shell.variable("HOME").isEmpty() ? System.getProperty("user.home") : shell.variable("HOME");
        var settings = shell.variable("XDG_CONFIG_HOME");
        directory =
                (settings.isEmpty() ? shell.path(home).resolve(".config") : shell.path(settings)).resolve("holdfast");
        inUse = directory.resolve("in-use");
        this.self = self;
    }

    /** Returns the name of the current context, or an empty string. */
    public String current() throws IOException {
        return Files.isReadable(inUse) ? Files.readString(inUse).strip() : "";
    }

    public List<String> names() throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (var files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(SUFFIX))
                    .map(name -> name.substring(0, name.length() - SUFFIX.length()))
                    .sorted()
                    .toList();
        }
    }

    public String urlOf(String name) throws IOException {
        return setting(Files.readAllLines(existing(name)), "url=");
    }

    Context read(String name) throws IOException {
        var file = existing(name);
        if (PrivateFiles.isReadableByOthers(file)) {
            throw CommandFailure.failed(
                    file + " may contain a key but is readable by other users: run chmod 600 '" + file + "'");
        }
        var lines = Files.readAllLines(file);
        return new Context(setting(lines, "url="), setting(lines, "key="), setting(lines, "ca="));
    }

    private static String setting(List<String> lines, String prefix) {
        return lines.stream()
                .filter(line -> line.startsWith(prefix))
                .map(line -> line.substring(prefix.length()))
                .findFirst()
                .orElse("");
    }

    public void save(String name, Context context) throws IOException {
        PrivateFiles.write(file(name), "url=" + context.url + "\nkey=" + context.key + "\nca=" + context.ca + "\n");
    }

    public void use(String name) throws IOException {
        existing(name);
        Files.writeString(inUse, name + "\n");
    }

    public void remove(String name) throws IOException {
        Files.delete(existing(name));
        if (current().equals(name)) {
            Files.delete(inUse);
        }
    }

    private Path existing(String name) {
        var file = file(name);
        if (!Files.isRegularFile(file)) {
            throw CommandFailure.failed("there is no context '" + name + "': see " + self + " context list");
        }
        return file;
    }

    private Path file(String name) {
        if (!name.matches("\\p{Alnum}[\\w.-]*")) {
            throw CommandFailure.misused("a context name must begin with a letter or digit and contain only letters,"
                    + " digits, dots, dashes and underscores: '" + name + "'");
        }
        return directory.resolve(name + SUFFIX);
    }
}
