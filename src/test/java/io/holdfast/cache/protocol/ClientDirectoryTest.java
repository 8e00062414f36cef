package io.holdfast.cache.protocol;

import static io.holdfast.cache.protocol.Keys.A;
import static io.holdfast.cache.protocol.Keys.B;
import static io.holdfast.cache.protocol.Keys.CACHE;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cache.CacheKey;
import io.holdfast.cache.ClientIdentity;
import io.holdfast.cache.ClientInvalidation;
import io.holdfast.cache.ClientRenewal;
import io.holdfast.cache.ClientRenewal.Refusal;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class ClientDirectoryTest implements ClientDirectory.Node {

    private static final long LEASE = 1_500;
    private static final long BYTES = 1 << 20;

    private final AtomicInteger acknowledged = new AtomicInteger();
    private ClientDirectory directory = new ClientDirectory(new ClientDirectory.Settings(LEASE, 4, BYTES, 0), this);
    private long now = 10_000;
    private long nodeLease = 3_000;
    private int leases;

    @Override
    public long leaseMillis(int group) {
        return nodeLease;
    }

    @Override
    public void changed(String lease) {
        // polls do not wait
    }

    private final class Client {
        final String lease = "lease-" + ++leases;
        final ClientIdentity identity;
        final ClientRenewal opened;

        Client(String name, String principal) {
            identity = new ClientIdentity(name, principal, "key");
            opened = directory.open(lease, identity, now);
        }

        boolean read(CacheKey key, String... tags) {
            return directory.grant(lease, identity, key, 0, List.of(tags), now);
        }

        ClientRenewal poll(long confirmed) {
            var unused = directory.confirm(lease, identity, confirmed, now);
            return directory.renew(lease, identity, now, now);
        }
    }

    private Client holderOf(CacheKey key, String name) {
        var client = new Client(name, "app");
        assertThat(client.read(key)).isTrue();
        return client;
    }

    private boolean change(CacheKey key) {
        return directory.invalidate(key, now, acknowledged::incrementAndGet);
    }

    private void pass(long millis) {
        directory.tick(now);
        for (long end = now + millis; now < end; ) {
            now += 50;
            directory.tick(now);
        }
    }

    @Test
    void changeWaitsForEveryHolderAndNoOtherClient() {
        var first = holderOf(A, "first");
        var second = holderOf(A, "second");
        var other = holderOf(B, "other");

        assertThat(change(Keys.C)).isTrue();
        assertThat(change(A)).isFalse();

        assertThat(first.poll(0).invalidations()).containsExactly(new ClientInvalidation(1, CACHE, "a"));
        assertThat(other.poll(0).invalidations()).isEmpty();
        first.poll(1);
        assertThat(acknowledged).hasValue(0);
        assertThat(directory.holders(A)).containsExactly("second");
        directory.close(second.lease, second.identity);
        assertThat(acknowledged).hasValue(1);
        assertThat(change(A)).isTrue();
    }

    @Test
    void deadClientDelaysChangesOnce() {
        holderOf(A, "dead").read(B);

        change(A);
        pass(LEASE - 50);
        assertThat(acknowledged).hasValue(0);
        pass(50);

        assertThat(acknowledged).hasValue(1);
        assertThat(change(B)).isTrue();
        assertThat(directory.copyCount()).isZero();
    }

    @Test
    void clientThatPollsWithoutConfirmingCannotProlongTheWait() {
        var deaf = holderOf(A, "deaf");

        change(A);
        for (int i = 0; i < LEASE / 50; i++) {
            deaf.poll(0);
            pass(50);
        }

        assertThat(acknowledged).hasValue(1);
        assertThat(deaf.poll(0).refusal()).isEqualTo(Refusal.SLOW);
    }

    @Test
    void slowClientIsRefusedTwiceAsLongEachTimeAndOthersAreNot() {
        var refusals = new ArrayList<Long>();
        for (int round = 0; round < 4; round++) {
            var slow = holderOf(A, "slow");
            change(A);
            pass(300);
            assertThat(slow.read(B)).isFalse();
            refusals.add(slow.poll(1).retryMillis());
            assertThat(new Client("slow", "app").opened.refusal()).isEqualTo(Refusal.SLOW);
            assertThat(new Client("other", "app").opened.refusal()).isNull();
            pass(refusals.getLast());
        }

        assertThat(refusals).containsExactly(15_000L, 30_000L, 60_000L, 120_000L);
        assertThat(directory.penalized()).isEqualTo(4);
    }

    @Test
    void principalIsRefusedIfItsClientKeepsChangingItsName() {
        for (int round = 0; round < 3; round++) {
            holderOf(A, "name-" + round);
            change(A);
            pass(LEASE);
        }

        assertThat(new Client("name-3", "app").opened.refusal()).isEqualTo(Refusal.SLOW);
        assertThat(new Client("name-3", "another").opened.refusal()).isNull();
    }

    @Test
    void clientsThatFailTogetherDoNotExcludeTheirPrincipal() {
        List.of("a", "b", "c", "d").forEach(name -> holderOf(A, name));

        change(A);
        pass(LEASE);

        assertThat(new Client("e", "app").opened.refusal()).isNull();
    }

    @Test
    void pauseOfTheNodeDoesNotCountAgainstItsClients() {
        var client = holderOf(A, "prompt");
        directory.tick(now);
        change(A);

        now += 1_000;
        pass(50);

        assertThat(client.poll(1).refusal()).isNull();
    }

    @Test
    void leaseNeverOutlastsTheNodesLease() {
        var client = holderOf(A, "client");
        pass(1_000);
        nodeLease = 700;

        assertThat(client.poll(0).leaseMillis()).isEqualTo(700);
        assertThat(new Client("new", "app").read(A)).isFalse();
    }

    @Test
    void leaseCanBeUsedOnlyWithItsOwnCredential() {
        var client = holderOf(A, "client");
        var other = new ClientIdentity("client", "app", "another key");
        change(A);

        directory.close(client.lease, new ClientIdentity("client", "another principal", "key"));

        assertThat(directory.confirm(client.lease, other, 1, now)).isEqualTo(Refusal.GONE);
        assertThat(directory.renew(client.lease, other, now, now).refusal()).isEqualTo(Refusal.GONE);
        assertThat(directory.grant(client.lease, other, B, 0, List.of(), now)).isFalse();
        assertThat(directory.confirm(client.lease, client.identity, 2, now)).isEqualTo(Refusal.UNKNOWN_SEQUENCE);
        assertThat(acknowledged).hasValue(0);
    }

    @Test
    void leaseCanBeClosedWithAnyCredentialOfItsPrincipal() {
        var client = holderOf(A, "client");
        change(A);

        directory.close(client.lease, new ClientIdentity("client", "app", "another key"));

        assertThat(acknowledged).hasValue(1);
        assertThat(directory.leaseCount()).isZero();
    }

    @Test
    void purgeInvalidatesTheTaggedCopiesOrTheWholeCacheIfTheyAreMany() {
        var client = holderOf(A, "client");
        client.read(B, "few");
        for (int i = 0; i <= ClientDirectory.INVALIDATIONS_MAX; i++) {
            client.read(new CacheKey(CACHE, "key-" + i), "many");
        }

        assertThat(directory.invalidate(1, CACHE, List.of(), now, () -> {}))
                .as("another group")
                .isTrue();
        directory.invalidate(0, CACHE, List.of("few"), now, acknowledged::incrementAndGet);
        directory.invalidate(0, CACHE, List.of("many"), now, acknowledged::incrementAndGet);

        assertThat(client.poll(0).invalidations())
                .containsExactly(new ClientInvalidation(1, CACHE, "b"), new ClientInvalidation(2, CACHE, null));
        client.poll(2);
        assertThat(acknowledged).hasValue(2);
    }

    @Test
    void memoryIsBoundedWhetherOrNotTheClientConfirms() {
        var client = holderOf(A, "greedy");

        int granted = 0;
        while (client.read(new CacheKey(CACHE, "key-" + granted))) {
            granted++;
        }

        assertThat(directory.copyCount()).isBetween(1_000, (int) BYTES / 320);
        assertThat(granted).isLessThan(2 * (int) BYTES / 320);
        assertThat(client.poll(0).invalidations().getFirst().key())
                .as("the oldest copy")
                .isEqualTo("a");
        client.poll(ClientDirectory.INVALIDATIONS_MAX);
        assertThat(client.read(A)).isTrue();
    }

    @Test
    void numberOfLeasesIsBounded() {
        List.of("a", "b", "c", "d").forEach(name -> holderOf(A, name));

        assertThat(new Client("e", "app").opened.refusal()).isEqualTo(Refusal.FULL);
    }

    @Test
    void restartedNodeWaitsForTheClientsOfItsPreviousProcess() {
        directory = new ClientDirectory(new ClientDirectory.Settings(LEASE, 4, BYTES, now + LEASE), this);

        assertThat(change(A)).isFalse();
        assertThat(directory.mayEndNodeLease(0, now)).isFalse();
        pass(LEASE);

        assertThat(change(A)).isTrue();
        assertThat(directory.mayEndNodeLease(0, now)).isTrue();
    }
}
