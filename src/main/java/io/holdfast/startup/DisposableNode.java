package io.holdfast.startup;

import io.holdfast.cluster.NodeRuntime;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.health.actuate.endpoint.HealthEndpoint;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.web.server.Ssl;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;

/** Connects a node to the {@link DisposableCommand} that started it: reports the URL, and ends with the command. */
public final class DisposableNode implements ApplicationListener<ApplicationReadyEvent> {

    /** The system property that marks the JVM of a disposable node, and names its temporary directory. */
    static final String DIRECTORY = "io.holdfast.disposable.directory";

    private static final Duration READINESS_CHECK_INTERVAL = Duration.ofMillis(20);
    private static final int DELETE_ATTEMPTS = 10;

    private final PrintStream command;
    private volatile boolean ready;

    private DisposableNode(PrintStream command) {
        this.command = command;
    }

    /**
     * Has no effect on an ordinary node.
     *
     * @param exit ends the JVM without the timeout of {@link NodeRuntime#exit}, which a class archive can exceed
     */
    public static void configure(SpringApplication application, PrintStream out, PrintStream err, IntConsumer exit) {
        var directory = System.getProperty(DIRECTORY);
        if (directory != null) {
            var node = new DisposableNode(out);
            application.addListeners(node);
            System.setOut(err);
            // A graceful shutdown would write to the deleted directory.
            application.setRegisterShutdownHook(false);
            Thread.ofPlatform().daemon().start(() -> node.endWithCommand(Path.of(directory), exit));
        }
    }

    @Override
    public void onApplicationEvent(ApplicationReadyEvent event) {
        // Spring accepts traffic only after this method has returned.
        Thread.ofPlatform().daemon().start(() -> reportWhenReady(event.getApplicationContext()));
    }

    private void reportWhenReady(ApplicationContext context) {
        var health = context.getBean(HealthEndpoint.class);
        while (!isReady(health)) {
            LockSupport.parkNanos(READINESS_CHECK_INTERVAL.toNanos());
        }
        ready = true;
        var environment = context.getEnvironment();
        var ssl = Binder.get(environment).bind("server.ssl", Ssl.class);
        var scheme = ssl.isBound() && ssl.get().isEnabled() ? "https" : "http";
        // The name of a web application is its context path.
        command.println(
                scheme + "://127.0.0.1:" + environment.getProperty("local.server.port") + context.getApplicationName());
    }

    private static boolean isReady(HealthEndpoint health) {
        var readiness = health.healthForPath("readiness");
        return readiness != null && readiness.getStatus().equals(Status.UP);
    }

    /** The command sends a byte to end the node. If it was killed, standard input ends instead. */
    private void endWithCommand(Path directory, IntConsumer exit) {
        try {
            if (System.in.read() >= 0 && ready) {
                // The JVM now writes the class archive if one is due, and the command deletes the directory.
                // Raft keeps running meanwhile, and would report the pause and the deletion as failures.
                var discarded = new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
                System.setOut(discarded);
                System.setErr(discarded);
                exit.accept(0);
            }
        } catch (IOException _) {
            // A broken pipe also means that the command was killed.
        }
        for (int attempt = 0; attempt < DELETE_ATTEMPTS; attempt++) {
            // Continues after a failure, because Windows does not delete some files of a running process.
            try (var files = Files.walk(directory)) {
                files.sorted(Comparator.reverseOrder()).map(Path::toFile).forEach(File::delete);
            } catch (IOException | UncheckedIOException _) {
                // The node has created or removed a file meanwhile.
            }
        }
        // An exit could archive the few classes of an unfinished start.
        NodeRuntime.halt(0);
    }
}
