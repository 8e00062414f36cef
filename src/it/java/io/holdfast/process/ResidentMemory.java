package io.holdfast.process;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Attributes the resident memory of a node that runs with {@link #JVM_OPTION}. Heap pages become resident when they are
 * first used, and the C allocator keeps freed memory, so the total can grow while nothing leaks.
 */
final class ResidentMemory {

    static final String JVM_OPTION = "-XX:NativeMemoryTracking=summary";

    /** A line of {@code System.map}: addresses, size, protection, resident bytes, and the owner among the rest. */
    private static final Pattern MAPPING = Pattern.compile("(?m)^0x\\w+\\s*-\\s*0x\\w+\\s+\\d+\\s+\\S+\\s+(\\d+)(.*)$");

    private static final Pattern OWNER = Pattern.compile("\\b(JAVAHEAP|CODE|META|CLASS|CDS|STACK)\\b");
    private static final Pattern JVM_MALLOC = Pattern.compile("malloc: (\\d+)");

    private ResidentMemory() {}

    /** The resident bytes of the process by owner. */
    static Map<String, Long> byOwner(long pid) throws IOException, InterruptedException {
        var parts = new TreeMap<String, Long>();
        MAPPING.matcher(jcmd(pid, "System.map"))
                .results()
                .forEach(mapping -> parts.merge(owner(mapping.group(2)), Long.parseLong(mapping.group(1)), Long::sum));
        var malloc = JVM_MALLOC.matcher(jcmd(pid, "VM.native_memory scale=1"));
        if (!parts.containsKey("javaheap") || !malloc.find()) {
            throw new IOException("cannot attribute the memory of process " + pid + "; it needs " + JVM_OPTION);
        }
        long ofJvm = Long.parseLong(malloc.group(1));
        parts.put("malloc by the JVM", ofJvm);
        parts.merge(owner(""), -ofJvm, Long::sum);
        return parts;
    }

    private static String owner(String description) {
        var owner = OWNER.matcher(description);
        if (owner.find()) {
            return owner.group(1).toLowerCase(Locale.ROOT);
        }
        return description.contains("/") ? "mapped files" : "other malloc (RocksDB, and freed memory)";
    }

    /** Returns freed memory to the operating system, and describes how much that was. */
    static String trim(long pid) throws IOException, InterruptedException {
        return jcmd(pid, "System.trim_native_heap").strip().lines().toList().getLast();
    }

    static String jcmd(long pid, String command) throws IOException, InterruptedException {
        var tool = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "jcmd").toString(), "" + pid, command)
                .redirectErrorStream(true)
                .start();
        var output = new String(tool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (tool.waitFor() != 0) {
            throw new IOException("jcmd " + command + " failed: " + output);
        }
        return output;
    }
}
