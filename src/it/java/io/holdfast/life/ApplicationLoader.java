package io.holdfast.life;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import javax.tools.ToolProvider;

/** Compiles {@code src/it-client} with the sources of the Java client, on which the server's build does not depend. */
final class ApplicationLoader {

    private final Class<? extends Application> type;

    ApplicationLoader(Path classes) throws IOException, ClassNotFoundException {
        int exitCode = ToolProvider.getSystemJavaCompiler()
                .run(
                        null,
                        null,
                        null,
                        "-proc:none",
                        "-d",
                        classes.toString(),
                        "--source-path=clients/java/holdfast-client/src/main/java",
                        "src/it-client/java/io/holdfast/life/JavaApplication.java");
        assertThat(exitCode).as("the exit code of javac").isZero();
        type = new URLClassLoader(
                        new URL[] {classes.toUri().toURL()}, getClass().getClassLoader())
                .loadClass("io.holdfast.life.JavaApplication")
                .asSubclass(Application.class);
    }

    Application connect(Application.Connection connection, Application.Audits audits) {
        try {
            return type.getConstructor(Application.Connection.class, Application.Audits.class)
                    .newInstance(connection, audits);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }
}
