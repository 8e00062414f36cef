package io.holdfast.startup;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import javax.management.JMException;
import javax.management.JMRuntimeException;
import javax.management.ObjectName;

/**
 * Keeps the JVM's optimizing compiler, C2, away from the code that loads classes and creates beans. Compiling that code
 * takes about as much CPU time as running it, and ends too late to help.
 *
 * <p>A method that C2 has skipped keeps the code of C1 permanently. The list therefore omits the JDK's strings and
 * collections, and everything that applies the log, which is also busy during a start.
 */
public final class StartupCompilation {

    private static final String DIRECTIVE = """
            [{
              match: [
                "org/springframework/*.*", "org/hibernate/*.*", "org/yaml/*.*",
                "java/lang/Class.*", "java/lang/ClassLoader.*", "java/security/SecureClassLoader.*",
                "java/lang/classfile/*.*", "jdk/internal/classfile/*.*", "jdk/internal/constant/*.*",
                "jdk/internal/loader/*.*", "jdk/internal/module/*.*", "jdk/internal/jimage/*.*",
                "java/lang/invoke/InnerClass*.*", "java/lang/invoke/InvokerBytecode*.*", "java/lang/invoke/Type*.*",
                "java/lang/invoke/MemberName*.*", "java/lang/invoke/MethodType*.*", "java/lang/invoke/MethodHandles*.*",
                "java/lang/invoke/MethodHandleNatives.*", "java/lang/invoke/LambdaFormEditor*.*", "sun/invoke/*.*",
                "java/lang/invoke/DirectMethodHandle.make*", "java/lang/invoke/DirectMethodHandle.prepared*",
                "java/lang/reflect/*.*", "sun/reflect/*.*",
                "java/net/URL*.*", "sun/net/www/*.*", "java/util/Properties*.*",
                "java/util/jar/*.*", "java/util/zip/Zip*.*", "java/util/zip/Inflater*.*"
              ],
              c2: {Exclude: true}
            }]
            """;

    private StartupCompilation() {}

    public static void limitDuring(Runnable start) {
        boolean isLimited = hasC1() && addDirective();
        start.run();
        if (isLimited) {
            command("compilerDirectivesRemove");
        }
    }

    /** Without C1, the skipped methods would stay interpreted. */
    private static boolean hasC1() {
        var options = command("vmFlags");
        return !options.contains("-XX:-TieredCompilation") && !options.contains("-XX:CompilationMode=high");
    }

    private static boolean addDirective() {
        try {
            var file = Files.createTempFile("holdfast-compiler", ".json");
            try {
                Files.writeString(file, DIRECTIVE);
                return command("compilerDirectivesAdd", '"' + file.toString() + '"')
                        .contains("added");
            } finally {
                Files.delete(file);
            }
        } catch (IOException _) {
            return false;
        }
    }

    /** Returns the output of a command of {@code jcmd}. A JVM without it only starts more slowly. */
    private static String command(String name, String... arguments) {
        try {
            return String.valueOf(ManagementFactory.getPlatformMBeanServer()
                    .invoke(
                            new ObjectName("com.sun.management:type=DiagnosticCommand"),
                            name,
                            new Object[] {arguments},
                            new String[] {String[].class.getName()}));
        } catch (JMException | JMRuntimeException _) {
            return "";
        }
    }
}
