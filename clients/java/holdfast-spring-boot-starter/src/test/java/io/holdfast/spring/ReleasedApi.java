package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/** Compiles a program against the jars of the last release, and links it to the current classes. */
final class ReleasedApi {

    private ReleasedApi() {}

    static URLClassLoader compile(String program, Path classes) throws IOException {
        var libraries = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(entry -> entry.contains("springframework"));
        var classPath = Stream.concat(
                        Stream.of("src/api/baseline.jar", "../holdfast-client/src/api/baseline.jar"), libraries)
                .collect(Collectors.joining(File.pathSeparator));
        var source = "src/test/released/" + program + ".java";
        int exitCode = ToolProvider.getSystemJavaCompiler()
                .run(null, null, null, "-proc:none", "-cp", classPath, "-d", classes.toString(), source);
        assertThat(exitCode).isZero();
        return new URLClassLoader(new URL[] {classes.toUri().toURL()}, ReleasedApi.class.getClassLoader());
    }
}
