package io.holdfast.docs;

import java.io.File;
import java.io.IOException;
import java.lang.reflect.Member;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipFile;

/**
 * Looks up types and members in Java sources and on the class path. Sources are read as text, because the default
 * build compiles neither the clients nor the process tests.
 */
final class JavaNames {

    private static final Pattern LITERAL_OR_COMMENT =
            Pattern.compile("(?s)\"\"\".*?\"\"\"|\"(?:[^\"\\\\]++|\\\\.)*+\"|'\\\\?.'|/\\*.*?\\*/|//[^\\n]*");
    private static final Pattern IDENTIFIER = Pattern.compile("\\w+");
    private static final Pattern DECLARATION = Pattern.compile("(?:class|interface|record|enum) ([A-Z]\\w*)");
    private static final Pattern IMPORT = Pattern.compile("import ([\\w.]+);");

    /** The identifiers of the files that declare each type. */
    private final Map<String, Set<String>> declared = new HashMap<>();

    /** The qualified names of imported types and library classes, by simple name. */
    private final Map<String, Set<String>> qualified = new HashMap<>();

    JavaNames(List<Path> files) throws IOException {
        for (var file : files) {
            if (file.toString().endsWith(".java")) {
                addSource(Files.readString(file));
            }
        }
        for (var entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            if (entry.endsWith(".jar")) {
                addLibrary(entry);
            }
        }
    }

    /** Whether a name such as {@code Type}, {@code Type.member} or {@code Type#member} exists. */
    boolean contains(String name) {
        var parts = List.of(name.split("[.#]", -1));
        var type = parts.getFirst();
        var members = parts.subList(1, parts.size());
        var identifiers = declared.get(type);
        if (identifiers != null) {
            return identifiers.containsAll(members);
        }
        var candidates = qualified.getOrDefault(type, Set.of());
        if (members.isEmpty() && !candidates.isEmpty()) {
            return true;
        }
        return hasMembers("java.lang." + type, members)
                || candidates.stream().anyMatch(candidate -> hasMembers(candidate, members));
    }

    private void addSource(String source) {
        var code = LITERAL_OR_COMMENT.matcher(source).replaceAll(" ");
        var identifiers = Set.copyOf(
                IDENTIFIER.matcher(code).results().map(MatchResult::group).toList());
        DECLARATION
                .matcher(code)
                .results()
                .forEach(type -> declared.computeIfAbsent(type.group(1), _ -> new HashSet<>())
                        .addAll(identifiers));
        IMPORT.matcher(code).results().forEach(type -> addQualified(type.group(1)));
    }

    private void addLibrary(String jar) throws IOException {
        try (var zip = new ZipFile(jar)) {
            zip.stream()
                    .map(entry -> entry.getName())
                    .filter(name -> name.endsWith(".class") && !name.contains("$"))
                    .forEach(name -> addQualified(name.replace(".class", "").replace('/', '.')));
        }
    }

    private void addQualified(String name) {
        var simpleName = name.substring(name.lastIndexOf('.') + 1);
        qualified.computeIfAbsent(simpleName, _ -> new HashSet<>()).add(name);
    }

    private static boolean hasMembers(String className, List<String> members) {
        try {
            var type = Class.forName(className, false, JavaNames.class.getClassLoader());
            return Stream.<Member[]>of(type.getMethods(), type.getDeclaredMethods(), type.getDeclaredFields())
                    .flatMap(Arrays::stream)
                    .map(Member::getName)
                    .toList()
                    .containsAll(members);
        } catch (ClassNotFoundException | NoClassDefFoundError _) {
            return false;
        }
    }
}
