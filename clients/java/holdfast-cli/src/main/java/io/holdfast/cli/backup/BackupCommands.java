package io.holdfast.cli.backup;

import static io.holdfast.cli.core.CommandFailure.failed;
import static io.holdfast.cli.core.CommandFailure.misused;

import io.holdfast.cli.core.Document;
import io.holdfast.cli.core.Formats;
import io.holdfast.cli.core.Invocation;
import io.holdfast.cli.core.Output;
import io.holdfast.cli.core.Table;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Saves and examines backups. */
public final class BackupCommands {

    private final Invocation invocation;
    private final Output output;

    public BackupCommands(Invocation invocation) {
        this.invocation = invocation;
        output = invocation.output();
    }

    @Command(
            name = "backup save",
            description = {
                "back up all data while the cluster keeps running",
                "With --from-disk, back up the data directories of stopped nodes instead, after a group has permanently"
                        + " lost its majority. This takes each group's most advanced replica, and needs the server's"
                        + " jar: set HOLDFAST_JAR to it."
            })
    public int save(
            @Option(names = "--from-disk", description = "read the data directories DIR") boolean fromDisk,
            @Option(
                            names = "--drop-from",
                            paramLabel = "GROUP:INDEX",
                            description = "omit a log entry that stops the nodes, and all later entries of its group")
                    @Nullable
                    List<String> dropped,
            @Parameters(
                            paramLabel = "[DIR...] FILE",
                            hideParamSyntax = true,
                            arity = "1..*",
                            description = "- for FILE writes to standard output")
                    List<String> paths)
            throws IOException, InterruptedException {
        if (fromDisk) {
            return saveFromDisk(paths, dropped == null ? List.of() : dropped);
        }
        if (paths.size() > 1 || dropped != null) {
            throw misused("usage: backup save FILE, or backup save --from-disk DIR... FILE");
        }
        if (paths.getFirst().equals("-")) {
            saveToOutput();
        } else {
            saveToFile(paths.getFirst());
        }
        return 0;
    }

    private void saveToOutput() {
        if (invocation.shell().isOutputTerminal()) {
            throw misused("backup save - writes an archive to standard output: redirect it, or pipe it to a program");
        }
        if (output.isJson()) {
            throw misused("backup save - writes an archive, not JSON: omit -o json");
        }
        new BackupDownload(invocation).toOutput();
    }

    private void saveToFile(String name) throws IOException {
        var file = invocation.shell().path(name);
        if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            throw failed(name + " already exists: choose another file name");
        }
        new BackupDownload(invocation).toFile(file);
        long bytes = Files.size(file);
        var size = output.isForReading() ? Formats.size(bytes) : bytes / 1024 + " KB";
        output.say("Saved the cluster in " + name + ", " + size + ".");
    }

    private int saveFromDisk(List<String> paths, List<String> dropped) throws IOException, InterruptedException {
        if (paths.size() < 2) {
            throw misused("backup save --from-disk needs a data directory and a file");
        }
        if (paths.contains("-")) {
            throw misused("backup save --from-disk cannot write to standard output: specify a file");
        }
        var jar = invocation.installation().serverJar(invocation);
        if (!Files.isRegularFile(jar)) {
            throw failed(jar + " does not exist: set HOLDFAST_JAR to the server's jar");
        }
        var command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-jar",
                jar.toString()));
        command.addAll(List.of("backup", "save", "--from-disk"));
        command.addAll(paths);
        dropped.forEach(entry -> command.addAll(List.of("--drop-from", entry)));
        output.flush();
        return invocation.shell().process(command).inheritIO().start().waitFor();
    }

    @Command(name = "backup verify", description = "verify a backup, and show its cluster and creation time")
    public void verify(@Parameters(paramLabel = "FILE", description = "- reads standard input") String file)
            throws IOException {
        BackupArchive.verify(invocation, file);
    }

    @Command(
            name = "backup inspect",
            description = "verify a backup, and show the sizes of its groups, queues and caches")
    public void inspect(@Parameters(paramLabel = "FILE", description = "- reads standard input") String file)
            throws IOException {
        var archive = BackupArchive.verify(invocation, file);
        var groups = new Table("GROUP", "SIZE");
        archive.groupBytes()
                .forEach((group, bytes) -> groups.add(
                        Formats.printable(group),
                        output.isForReading() ? Formats.size(bytes) : Math.ceilDiv(bytes, 1024) + " KB"));
        groups.print(output);
        if (output.isForReading()) {
            printInventory(archive.description().at("inventory.queues"), "queue", "messages");
            printInventory(archive.description().at("inventory.caches"), "cache", "entries");
        }
    }

    private void printInventory(Document inventory, String kind, String items) {
        if (!inventory.has("count")) {
            output.say("This backup has no summary of its " + kind + "s.");
        } else if (inventory.number("count") == 0) {
            output.say("\nNo " + kind + "s.");
        } else {
            var title = inventory.text("count") + " " + kind + "(s) with "
                    + (inventory.isTrue("complete") ? "about " : "at least ") + inventory.text("items") + " " + items
                    + ", " + Formats.size(inventory.number("bytes")) + "; the largest";
            Table.printSection(
                    output,
                    title,
                    inventory.list("largest"),
                    kind.toUpperCase(Locale.ROOT) + "=name",
                    items.toUpperCase(Locale.ROOT) + "=items",
                    "SIZE:size=bytes",
                    "FULLY-COUNTED:flag=complete");
        }
    }

    @Command(
            name = "backup restore",
            description = "verify a backup, and print the steps to start a new cluster from it")
    public void restore(
            @Parameters(paramLabel = "FILE") String file,
            @Option(names = "--nodes", hidden = true) @Nullable String nodes)
            throws IOException {
        if (nodes != null) {
            throw misused("backup restore: --nodes needs ./holdfast of a checkout, which starts local nodes");
        }
        var name = invocation.shell().readable(file).getFileName();
        BackupArchive.verify(invocation, file);
        output.say("To begin a new cluster with it, copy it to each node that forms the cluster, and start them with"
                + " empty data directories and");
        output.say("  holdfast.restore=/path/to/" + name);
    }
}
