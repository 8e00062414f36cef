package io.holdfast.client;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.holdfast.client.InterferingProxy.Interference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs every public operation through each kind of intermediary, on the nodes of {@link ClusterTest}. */
interface IntermediaryContract {

    ServerCluster servers();

    @ParameterizedTest
    @EnumSource
    @Order(ApiContract.AFTER_REBALANCING)
    default void everyOperationGivesTheRightResultOrAClearException(Interference interference) {
        // With dead connections, the tests mostly wait.
        var threads = Executors.newFixedThreadPool(interference == Interference.DEAD_CONNECTIONS ? 100 : 16);
        try (var direct = servers().client().build()) {
            direct.cache(ProxiedClient.CACHE)
                    .createIfMissing(CacheSettings.defaults().clientCopies(true));
            var node = servers().addresses()[servers().leader()];
            var checks = new ArrayList<Executable>();
            new PublicOperations().tests.forEach((operation, test) -> {
                var result = threads.submit(() -> {
                    try (var client = new ProxiedClient(servers(), node, direct, interference)) {
                        test.run(client);
                    }
                    return null;
                });
                checks.add(() -> assertDoesNotThrow(() -> result.get(), operation));
            });
            assertAll(checks);
            direct.close(Duration.ZERO); // does not wait for the leaderships of the other threads
        } finally {
            threads.shutdownNow();
        }
    }
}
