package io.holdfast.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;

/** The Redis user of the manual, with exactly the permissions that are documented there. */
public final class RedisUser {

    private static final Path MANUAL = Path.of("docs/reference/cache.md");
    private static final String COMMAND = "ACL SETUSER ";

    private RedisUser() {}

    /** The name and the ACL rules of the user. */
    static List<String> rules() throws IOException {
        return Files.readAllLines(MANUAL).stream()
                .filter(line -> line.contains(COMMAND))
                .map(line -> line.substring(line.indexOf(COMMAND) + COMMAND.length()))
                .map(line -> List.of(line.strip().split(" ")))
                .findFirst()
                .orElseThrow();
    }

    /** The connection settings for this user. */
    public static RedisStandaloneConfiguration at(int port) {
        try {
            var rules = rules();
            var way = new RedisStandaloneConfiguration("127.0.0.1", port);
            way.setUsername(rules.getFirst());
            way.setPassword(rules.stream()
                    .filter(rule -> rule.startsWith(">"))
                    .findFirst()
                    .orElseThrow()
                    .substring(1));
            return way;
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }
}
