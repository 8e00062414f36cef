package io.holdfast.harness;

import java.io.IOException;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Attributes the resident memory of a node that runs with {@link #JVM_OPTION}. Heap pages become resident when they are
 * first used, and the C allocator keeps freed memory, so the total can grow while nothing leaks.
 */
public final class ResidentMemory {

    public static final String JVM_OPTION = "-XX:NativeMemoryTracking=summary";

    /** The owner of what RocksDB and other native libraries have allocated and not freed. */
    static final String LIBRARIES = "allocated by libraries";

    private static final String ALLOCATOR = "kept by the allocator";

    /** A line of {@code System.map}: addresses, size, protection, resident bytes, and the owner among the rest. */
    private static final Pattern MAPPING = Pattern.compile("(?m)^0x\\w+\\s*-\\s*0x\\w+\\s+\\d+\\s+\\S+\\s+(\\d+)(.*)$");

    private static final Pattern OWNER = Pattern.compile("\\b(JAVAHEAP|CODE|META|CLASS|CDS|STACK)\\b");
    private static final Pattern JVM_MALLOC = Pattern.compile("malloc: (\\d+)");

    /** The totals that end {@code malloc_info}: two kinds of free chunks, separately mapped chunks, and all arenas. */
    private static final Pattern MALLOC_TOTALS = Pattern.compile("""
            <total type="fast" count="\\d+" size="(\\d+)"/>
            <total type="rest" count="\\d+" size="(\\d+)"/>
            <total type="mmap" count="\\d+" size="(\\d+)"/>
            <system type="current" size="(\\d+)"/>""");

    private ResidentMemory() {}

    /** The resident bytes of the process by owner. Allocations count in full, even if their pages are untouched. */
    public static Map<String, Long> byOwner(long pid) throws IOException {
        var report = Jcmd.run(pid, "System.map\nVM.native_memory scale=1\nSystem.native_heap_info");
        var parts = new TreeMap<String, Long>();
        MAPPING.matcher(report)
                .results()
                .forEach(mapping -> parts.merge(owner(mapping.group(2)), Long.parseLong(mapping.group(1)), Long::sum));
        var jvm = JVM_MALLOC.matcher(report);
        var totals = MALLOC_TOTALS.matcher(report);
        if (!parts.containsKey("javaheap") || !jvm.find() || !totals.find()) {
            throw new IOException(
                    "cannot attribute the memory of process " + pid + "; it needs glibc and " + JVM_OPTION);
        }
        long allocated = number(totals, 4) + number(totals, 3) - number(totals, 2) - number(totals, 1);
        parts.put("allocated by the JVM", number(jvm, 1));
        parts.put(LIBRARIES, allocated - number(jvm, 1));
        parts.merge(ALLOCATOR, -allocated, Long::sum);
        return parts;
    }

    private static long number(MatchResult match, int group) {
        return Long.parseLong(match.group(group));
    }

    private static String owner(String description) {
        var owner = OWNER.matcher(description);
        if (owner.find()) {
            return owner.group(1).toLowerCase(Locale.ROOT);
        }
        return description.contains("/") ? "mapped files" : ALLOCATOR;
    }

    /** Returns freed memory to the operating system, and describes how much that was. */
    public static String trim(long pid) {
        return Jcmd.run(pid, "System.trim_native_heap").strip().lines().toList().getLast();
    }
}
