package io.holdfast.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.fixture.SharedCluster;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Shows the MESI protocol on the page of an entry, with a browser that reaches only one node. */
class CacheCoherenceIT extends ConsoleScenario {

    private static final String ENTRY = "/caches/ui.mesi/entries/price";

    private EntryCopies copies;

    @BeforeEach
    void openEntry() {
        api.put("/caches/ui.mesi", "{clientCopies: true}");
        // A node that has a lease would keep a copy of a single entry that it writes.
        api.post(
                "/caches/ui.mesi/entries/batch-put",
                "{items: [{key: 'price', value: 41}, {key: '{price}2', value: 0}]}");
        copies = new EntryCopies(page);
        console.open("caches/ui.mesi/price", "Recorded since");
    }

    private void readThrough(String node, String result) {
        console.click("Read through " + node);
        assertThat(copies.card(node)).containsText(result);
    }

    @Test
    void writeInvalidatesAllCopiesAndRefreshesTheUsedOnes() {
        readThrough("n1", "Miss. It asked the home, and kept a copy");
        readThrough("n2", "kept a copy in state S");
        readThrough("n3", "kept a copy in state S");
        readThrough("n2", "Hit");
        readThrough("n3", "Hit");
        copies.awaitState("n1", "S");

        console.click("Write through n3");
        console.submit(Map.of("value", "42"), "Write", "through n3.");

        copies.awaitTransitions("n2", "I → S", "S → I", "I → S");
        copies.awaitTransitions("n3", "I → S", "S → I", "I → S");
        copies.awaitState("n1", "I");
        console.await("The home invalidated version", "Its old copy had served a hit", "May have a copy");
        assertThat(page.locator(".mesi .chosen")).hasAttribute("data-arrow", "IS");
        readThrough("n2", ": 42");
    }

    @Test
    void writerKeepsTheOnlyCopyAndLoadingTheValueCreatesNone() {
        console.click("Load value");
        assertThat(page.locator("pre.value")).hasText("41");
        assertThat(api.get(ENTRY + "/line").findValuesAsString("readable")).containsOnly("false");

        for (var node : new String[] {"n3", "n2"}) {
            console.click("Write through " + node);
            console.submit(Map.of("value", "42"), "Write", "through " + node + ".");
            copies.awaitState(node, "E");
        }

        copies.awaitTransitions("n3", "I → E", "E → I");
        console.await("Its own write was answered");
    }

    @Test
    void clientWithACopyIsShownAtItsNode() {
        var isRunning = new AtomicBoolean(true);
        var client = CompletableFuture.runAsync(() -> keepCopy(isRunning), Thread::startVirtualThread);
        try {
            assertThat(copies.card("n" + SharedCluster.follower())).containsText("Clients with a copy: ui-client");
        } finally {
            isRunning.set(false);
            client.join();
        }
        console.awaitAbsent("Clients with a copy");
    }

    /** Acts as a client that keeps a copy of the entry, under one lease after another. */
    private void keepCopy(AtomicBoolean isRunning) {
        var leases = "/cache-clients/ui-client/leases";
        while (isRunning.get()) {
            var lease = api.post(leases, "{}").path("lease").asString();
            var read = "{\"keys\": [\"price\"], \"client\": \"ui-client\", \"lease\": \"" + lease + "\"}";
            int status = 200;
            while (isRunning.get() && status == 200) {
                api.send("POST", "/caches/ui.mesi/entries/batch-get", read);
                status = api.send("POST", leases + '/' + encode(lease) + "/poll", "{\"confirmed\": 0}")
                        .status();
            }
            api.send("DELETE", leases + '/' + encode(lease), "");
        }
    }

    @Test
    void nodeThatIsDownIsUnknownAndTheOthersStillServe() {
        var launcher = SharedCluster.launcher();
        var victim = SharedCluster.leader().equals("n3") ? "n2" : "n3";
        assertThat(launcher.run(SharedCluster.COMMAND_LIMIT, "kill", victim).exitCode())
                .isZero();
        try {
            copies.awaitState(victim, "?");
            console.await("The transitions of " + victim + " are missing");
            assertThat(api.send("GET", ENTRY + "/probe?node=" + victim, "").text())
                    .contains(victim);
            readThrough("n1", ": 41");
        } finally {
            launcher.run(SharedCluster.COMMAND_LIMIT, "start", victim);
            SharedCluster.awaitStable();
        }
    }
}
