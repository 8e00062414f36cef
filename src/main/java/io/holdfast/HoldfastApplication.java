package io.holdfast;

import io.holdfast.runtime.NameCache;
import io.holdfast.startup.DisposableNode;
import io.holdfast.startup.JarCommands;
import io.holdfast.startup.MachineCheck;
import io.holdfast.startup.StartFailure;
import io.holdfast.startup.StartupCompilation;
import io.holdfast.startup.UnsafeAccess;
import java.util.List;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.context.properties.ConfigurationPropertiesScan;

/**
 * One node of a Holdfast cluster. Properties are bound by the configurations that use them, except those of Redis:
 * these are bound, and rejected if invalid, even when Redis is not used.
 *
 * <p>This class is compiled for Java 17, so that an older JVM can report which version is required.
 */
@SpringBootApplication
@ConfigurationPropertiesScan({"io.holdfast.cache.redis", "io.holdfast.queue.redis"})
public class HoldfastApplication {

    private static final int JAVA_VERSION = 25;

    public static void main(String[] args) {
        if (Runtime.version().feature() < JAVA_VERSION) {
            System.err.printf(
                    "holdfast: Java %d or later is required, but %s is Java %d%n",
                    JAVA_VERSION,
                    System.getProperty("java.home"),
                    Runtime.version().feature());
            System.exit(1);
        }
        UnsafeAccess.suppressWarning();
        JarCommands.run(List.of(args), System.out, System.err).ifPresent(System::exit);
        NameCache.configure();
        try {
            var application = new SpringApplication(HoldfastApplication.class);
            application.addListeners(new MachineCheck());
            DisposableNode.configure(application, System.out, System.err, System::exit);
            StartupCompilation.limitDuring(() -> application.run(args));
        } catch (RuntimeException e) {
            endWithCode(e);
            throw e;
        }
    }

    /** Spring publishes the exit code to its listeners first, and loses it if one of them cannot be created yet. */
    private static void endWithCode(Throwable failure) {
        var known = StartFailure.of(failure);
        if (known != null) {
            System.exit(known.exitCode());
        }
    }
}
