package io.holdfast.client;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.client.InterferingProxy.Interference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.function.Predicate;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.EnumSource.Mode;

/** Runs every public operation through each kind of intermediary, on the nodes of {@link ClusterTest}. */
interface IntermediaryContract {

    Set<String> MAIN_OPERATIONS = Set.of(
            "HoldfastLock.lock()",
            "HoldfastLock.unlock()",
            "MessageQueue.send(Message)",
            "MessageQueue.receive(int, Duration)",
            "SharedCache.get(String)",
            "SharedCache.put(String, Content)");

    ServerCluster servers();

    @ParameterizedTest
    @EnumSource(names = {"LOGIN_PAGE", "DROPPED_RESPONSE"})
    @Order(ApiContract.AFTER_REBALANCING)
    default void everyOperationGivesTheRightResultOrAClearException(Interference interference) {
        check(interference, _ -> true);
    }

    @ParameterizedTest
    @EnumSource(
            mode = Mode.EXCLUDE,
            names = {"LOGIN_PAGE", "DROPPED_RESPONSE"})
    @Order(ApiContract.AFTER_REBALANCING)
    default void mainOperationsHandleTheOtherIntermediaries(Interference interference) {
        assertTrue(new PublicOperations().tests.keySet().containsAll(MAIN_OPERATIONS));
        check(interference, MAIN_OPERATIONS::contains);
    }

    @Tag("prove")
    @ParameterizedTest
    @EnumSource(
            mode = Mode.EXCLUDE,
            names = {"LOGIN_PAGE", "DROPPED_RESPONSE"})
    @Order(ApiContract.AFTER_REBALANCING)
    default void remainingOperationsHandleTheOtherIntermediaries(Interference interference) {
        check(interference, Predicate.not(MAIN_OPERATIONS::contains));
    }

    private void check(Interference interference, Predicate<String> isSelected) {
        // With dead connections, the tests mostly wait.
        var threads = Executors.newFixedThreadPool(interference == Interference.DEAD_CONNECTIONS ? 100 : 16);
        try (var direct = servers().client().build()) {
            direct.cache(ProxiedClient.CACHE)
                    .createIfMissing(CacheSettings.defaults().clientCopies(true));
            var node = servers().addresses()[servers().leader()];
            var checks = new ArrayList<Executable>();
            var tests = new HashMap<>(new PublicOperations().tests);
            tests.keySet().removeIf(isSelected.negate());
            tests.forEach((operation, test) -> {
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
