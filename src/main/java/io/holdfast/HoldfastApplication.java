package io.holdfast;

import io.holdfast.cluster.NameCache;
import java.util.List;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.context.properties.ConfigurationPropertiesScan;

/**
 * One node of a Holdfast cluster. Properties are bound by the configurations that use them, except those of Redis:
 * these are bound, and rejected if invalid, even when Redis is not used.
 */
@SpringBootApplication
@ConfigurationPropertiesScan({"io.holdfast.cache.redis", "io.holdfast.queue.redis"})
public class HoldfastApplication {

    public static void main(String[] args) {
        if (args.length > 0 && args[0].equals(DiskBackupCommand.NAME)) {
            System.exit(DiskBackupCommand.run(List.of(args), System.out, System.err));
        }
        NameCache.configure();
        try {
            SpringApplication.run(HoldfastApplication.class, args);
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
