package io.holdfast.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.testing.Concurrent;
import io.holdfast.testing.Slow;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The JVM reads its DNS cache settings only once, so each case runs in its own process with its own hosts file. */
@Timeout(60)
@Slow
@Concurrent
class NameCacheTest {

    @TempDir
    private Path directory;

    /** Adds one host name and removes another, and prints whether each resolves before and two seconds after. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        NameCache.configure();
        var hosts = Path.of(System.getProperty("jdk.net.hosts.file"));
        Files.writeString(hosts, "127.0.0.2 removed\n");
        var before = List.of(resolves("added"), resolves("removed"));
        Files.writeString(hosts, "127.0.0.3 added\n");
        Thread.sleep(2_000);
        System.out.print(before + " " + List.of(resolves("added"), resolves("removed")));
    }

    private static boolean resolves(String host) {
        try {
            return InetAddress.getAllByName(host).length > 0;
        } catch (UnknownHostException _) {
            return false;
        }
    }

    private String run(String... options) throws IOException {
        var command = new ArrayList<>(
                List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString()));
        command.addAll(List.of(options));
        command.addAll(List.of(
                "-Djdk.net.hosts.file=" + directory.resolve("hosts"),
                "-cp",
                System.getProperty("java.class.path"),
                getClass().getName()));
        return new String(new ProcessBuilder(command).start().getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    @Test
    void failedLookupsExpireQuicklyAndStaleAddressesStayUsable() throws IOException {
        assertThat(run("-Dsun.net.inetaddr.ttl=1")).isEqualTo("[false, true] [true, true]");
    }

    @Test
    void operatorSettingsOverrideTheDnsCacheDefaults() throws IOException {
        assertThat(run(
                        "-Dnetworkaddress.cache.ttl=1",
                        "-Dsun.net.inetaddr.negative.ttl=60",
                        "-Dnetworkaddress.cache.stale.ttl=0"))
                .isEqualTo("[false, true] [false, false]");
    }
}
