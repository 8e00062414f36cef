package io.holdfast.startup;

import io.holdfast.core.Primitive;
import io.holdfast.raft.backup.DiskBackup;
import io.holdfast.session.SessionPrimitive;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.context.annotation.ClassPathScanningCandidateComponentProvider;
import org.springframework.core.type.filter.AssignableTypeFilter;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** {@code backup save --from-disk DIR... FILE}: writes a backup without starting a node. */
final class DiskBackupCommand {

    static final String NAME = "backup";

    private static final List<String> WORDS = List.of(NAME, "save", "--from-disk");
    private static final Pattern DROP_FROM = Pattern.compile("--drop-from=([^:]+):(\\d{1,18})");
    private static final int FAILED = 1;

    private DiskBackupCommand() {}

    /** Returns the exit code. */
    static int run(List<String> arguments, PrintStream out, PrintStream err) {
        var operands = new ArrayList<String>();
        var dropFrom = new HashMap<String, Long>();
        for (var rest = arguments.iterator(); rest.hasNext(); ) {
            var argument = rest.next();
            if (!argument.startsWith("--drop-from")) {
                operands.add(argument);
                continue;
            }
            var option = DROP_FROM.matcher(
                    argument.contains("=") || !rest.hasNext() ? argument : argument + "=" + rest.next());
            if (!option.matches() || dropFrom.put(option.group(1), Long.valueOf(option.group(2))) != null) {
                err.println(
                        "holdfast: --drop-from needs GROUP:INDEX, such as data-0:1234, at most once for each group");
                return JarCommands.USAGE_ERROR;
            }
        }
        if (operands.size() < WORDS.size() + 2
                || !operands.subList(0, WORDS.size()).equals(WORDS)) {
            err.println(
                    "holdfast: the only supported command is: backup save --from-disk DIR... FILE [--drop-from GROUP:INDEX]");
            return JarCommands.USAGE_ERROR;
        }
        LoggingSystem.get(DiskBackupCommand.class.getClassLoader())
                .setLogLevel(LoggingSystem.ROOT_LOGGER_NAME, LogLevel.ERROR);
        try {
            var roots = operands.subList(WORDS.size(), operands.size() - 1);
            var archive = Path.of(operands.getLast());
            new DiskBackup(roots.stream().map(Path::of).toList(), primitives())
                    .save(archive, dropFrom)
                    .forEach((group, selection) -> print(group, selection, out));
            out.printf(
                    "Saved %s in %s, %d KB. Changes that had not reached %s are not in it.%n",
                    String.join(", ", roots),
                    archive,
                    Files.size(archive) / 1_024,
                    roots.size() == 1 ? "this node" : "the saved replicas");
            return 0;
        } catch (IOException | RuntimeException e) {
            err.println(
                    "holdfast: nothing was saved: " + (e instanceof DiskBackup.RefusedException ? e.getMessage() : e));
            return FAILED;
        }
    }

    private static void print(String group, DiskBackup.Selection selection, PrintStream out) {
        out.println(group + " ends at log index " + selection.saved().index());
        for (var replica : selection.candidates()) {
            out.println("  term " + replica.term() + ", index " + replica.index() + " in " + replica.directory()
                    + (replica.equals(selection.saved()) ? " (saved)" : ""));
            var failed = replica.failed();
            if (failed != null) {
                out.println("    dropped: entry " + failed.index() + ", which throws, and the " + failed.laterEntries()
                        + " later entries");
            }
        }
        selection.rejections().forEach(reason -> out.println("  skipped: " + reason));
    }

    /**
     * The primitives that a running node registers as beans. Each is a constant in its class; sessions are part of
     * every group.
     */
    private static List<Primitive<?, ?>> primitives() {
        var scanner = new ClassPathScanningCandidateComponentProvider(false);
        scanner.setResourcePattern("**/*Primitive.class");
        scanner.addIncludeFilter(new AssignableTypeFilter(Primitive.class));
        var found = new TreeMap<Integer, Primitive<?, ?>>();
        for (var candidate : scanner.findCandidateComponents("io.holdfast")) {
            var type = ClassUtils.resolveClassName(Objects.requireNonNull(candidate.getBeanClassName()), null);
            ReflectionUtils.doWithLocalFields(type, field -> {
                if (Modifier.isStatic(field.getModifiers())
                        && field.getType() == type
                        && field.get(null) instanceof Primitive<?, ?> primitive) {
                    found.put(primitive.number(), primitive);
                }
            });
        }
        found.remove(SessionPrimitive.SESSIONS.number());
        return List.copyOf(found.values());
    }
}
