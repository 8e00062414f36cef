package io.holdfast.cache.partition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.holdfast.cache.CacheCommand;
import io.holdfast.cache.CacheCommand.Delete;
import io.holdfast.cache.CacheCommand.Item;
import io.holdfast.cache.CacheCommand.NewEntry;
import io.holdfast.cache.CacheCommand.Purge;
import io.holdfast.cache.CacheCommand.WriteAll;
import io.holdfast.cache.CacheKey;
import io.holdfast.cache.CacheLimits;
import io.holdfast.cache.CacheName;
import io.holdfast.cache.CacheResult;
import io.holdfast.cache.CacheResult.Reason;
import io.holdfast.cache.CacheResult.Refused;
import io.holdfast.cache.CacheSettings;
import io.holdfast.cache.EntryContent;
import io.holdfast.cache.Freshness;
import io.holdfast.cache.catalog.CacheCatalogCommand;
import io.holdfast.cache.catalog.CacheCatalogPrimitive;
import io.holdfast.core.Command;
import io.holdfast.core.FeatureBound;
import io.holdfast.core.FeatureMissingException;
import io.holdfast.core.Payload;
import io.holdfast.core.Request;
import io.holdfast.testing.Concurrent;
import io.holdfast.wire.Codec;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Concurrent
class CacheLimitsTest {

    private static final Freshness WINDOWS = Freshness.NEVER_EXPIRES;

    @Test
    void aKeyHasAtMost512Bytes() {
        var most = new CacheKey(CacheFixture.USERS, "ö".repeat(CacheLimits.KEY_BYTES_MAX / 2));

        assertThat(most.key()).hasSize(256);
        assertThatIllegalArgumentException().isThrownBy(() -> new CacheKey(CacheFixture.USERS, most.key() + "x"));
        assertThatIllegalArgumentException().isThrownBy(() -> new CacheKey(CacheFixture.USERS, ""));
        assertThatIllegalArgumentException().isThrownBy(() -> new CacheKey(CacheFixture.USERS, "\ud800"));
    }

    @Test
    void aValueHasAtMostAMebibyte() {
        var most = new EntryContent("a/b", false, new Payload(new byte[CacheLimits.VALUE_BYTES_MAX]));

        assertThat(most.size()).isEqualTo(1 << 20);
        assertThatIllegalArgumentException()
                .isThrownBy(
                        () -> new EntryContent("a/b", false, new Payload(new byte[CacheLimits.VALUE_BYTES_MAX + 1])));
    }

    @Test
    void anEntryHasAtMost32Tags() {
        var most = Collections.nCopies(CacheLimits.TAGS_MAX, "tag");

        assertThat(new NewEntry(null, WINDOWS, most).tags()).hasSize(32);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new NewEntry(null, WINDOWS, Collections.nCopies(CacheLimits.TAGS_MAX + 1, "tag")));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new NewEntry(null, WINDOWS, List.of("t".repeat(CacheLimits.TAG_LENGTH_MAX + 1))));
    }

    @Test
    void batchIsLimitedToAThousandDistinctKeys() {
        var items = IntStream.rangeClosed(0, CacheLimits.BATCH_MAX)
                .mapToObj(i -> new Item("key" + i, new NewEntry(null, WINDOWS, List.of()), CacheCommand.ANY_VERSION))
                .toList();

        assertThat(new WriteAll(CacheFixture.USERS, items.subList(1, items.size()), true).items())
                .hasSize(1_000);
        assertThatIllegalArgumentException().isThrownBy(() -> new WriteAll(CacheFixture.USERS, items, true));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new WriteAll(CacheFixture.USERS, List.of(items.getFirst(), items.getFirst()), true));
    }

    @Test
    void batchMustFitInOneLogEntry() {
        var half = new EntryContent("a/b", false, new Payload(new byte[CacheLimits.VALUE_BYTES_MAX]));
        var items = IntStream.range(0, 2)
                .mapToObj(i -> new Item("key" + i, new NewEntry(half, WINDOWS, List.of()), CacheCommand.ANY_VERSION))
                .toList();

        assertThatIllegalArgumentException().isThrownBy(() -> new WriteAll(CacheFixture.USERS, items, true));
    }

    @Test
    void exceedingTheTombstoneLimitInvalidatesOlderFillLeases() {
        var fixture = new CacheFixture();
        long basis = fixture.see("bob").basis();
        for (int i = 0; i < CacheLimits.TOMBSTONES_MAX; i++) {
            fixture.ask(new Delete(CacheFixture.key("key" + i), CacheCommand.ANY_VERSION));
        }
        var before = fixture.fill("other", CacheFixture.newEntry("1", WINDOWS), basis);

        fixture.ask(new Delete(CacheFixture.key("alice"), CacheCommand.ANY_VERSION));

        assertThat(before).isInstanceOf(CacheResult.Written.class);
        assertThat(fixture.view().tombstones()).isEqualTo(CacheLimits.TOMBSTONES_MAX);
        assertThat(fixture.fill("bob", CacheFixture.newEntry("1", WINDOWS), basis))
                .isEqualTo(new Refused(Reason.FILL_VOID, 0));
    }

    @Test
    void purgesBeyondTheLimitAreRefusedUntilEarlierOnesAreSwept() {
        var fixture = new CacheFixture();
        fixture.written("alice", "1", "people", "tag0");
        for (int i = 0; i < CacheLimits.FLOORS_MAX; i++) {
            fixture.ask(new Purge(CacheFixture.USERS, List.of("tag" + i), true));
        }

        var refused = fixture.ask(new Purge(CacheFixture.USERS, List.of("people"), false));
        fixture.pass(0);
        var taken = fixture.ask(new Purge(CacheFixture.USERS, List.of("people"), false));

        assertThat(refused).isEqualTo(new Refused(Reason.PURGES_MAX, 0));
        assertThat(taken).isInstanceOf(CacheResult.Purged.class);
        assertThat(fixture.view().floors()).isEqualTo(CacheLimits.FLOORS_MAX);
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "-0", "007", "-9223372036854775808", "9223372036854775807"})
    void decimalTextIsANumber(String text) {
        assertThat(DecimalText.read(CacheFixture.text(text))).isEqualTo(Long.parseLong(text));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "-", "+1", "-+1", "٣", "1.0", " 1", "9223372036854775808", "-9223372036854775809", "1e3"})
    void nonDecimalTextIsNotANumber(String text) {
        assertThat(DecimalText.read(CacheFixture.text(text))).isNull();
    }

    @Test
    void keysWithTheSameHashTagAreColocated() {
        var one = new CacheKey(CacheFixture.USERS, "{alice}/name");
        var other = new CacheKey(CacheFixture.USERS, "mail/{alice}");

        assertThat(one.rooted()).isEqualTo(other.rooted());
        assertThat(new CacheKey(CacheFixture.USERS, "a{}b").rooted()).isEqualTo("users/a{}b");
    }

    @Test
    void cacheWithoutEvictionIsNotLoggedBeforeAllNodesSupportIt() {
        var settings = new CacheSettings(
                1,
                Freshness.NEVER_EXPIRES,
                0,
                1,
                CacheSettings.Backing.NONE,
                false,
                CacheSettings.EvictionOrder.NONE,
                CacheSettings.CopyScope.ALL);
        var define = new CacheCatalogCommand.Define(new CacheName("config"), settings, Command.ANY_VERSION);
        var codec = new Codec(List.of(CacheCatalogPrimitive.CACHES), () -> FeatureBound.TOPOLOGY);

        assertThatExceptionOfType(FeatureMissingException.class)
                .isThrownBy(() -> codec.encodeRequest(new Request(null, 0, null, define)));
    }
}
