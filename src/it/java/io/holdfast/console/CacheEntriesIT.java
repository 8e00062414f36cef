package io.holdfast.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Lists, edits and purges the entries of a cache, with keys that have few rights. */
class CacheEntriesIT extends SecuredConsoleScenario {

    private static final String ENTRIES = "/caches/b.prices/entries";

    private void signInAsWriter() {
        var key = createKey("writer-" + UUID.randomUUID(), "writer", "cache:b.");
        api.withKey(key).put("/caches/b.prices", "{staleWhileRevalidate: '1h'}");
        signIn(key);
    }

    private void put(String key, String value, String... headers) {
        assertThat(api.send("PUT", ENTRIES + '/' + key, value, headers).status())
                .isEqualTo(201);
    }

    @Test
    void replacingChangesOnlyWhatWasEdited() {
        signInAsWriter();
        put("note", "a\r\nb", "Content-Type", "text/plain", "Cache-Control", "max-age=3600");
        put("mixed", "a\r\nb\nc", "Content-Type", "text/plain");
        api.put("/caches/b.prices", "{jitter: 50}");

        for (var edit : Map.of("note", Map.of("value", "a\nc"), "mixed", Map.of("tags", "sale"))
                .entrySet()) {
            console.open("caches/b.prices/" + edit.getKey());
            console.click("Replace value");
            console.submit(edit.getValue(), "Replace", edit.getKey() + " was written");
        }

        var note = api.send("GET", ENTRIES + "/note", "");
        assertThat(note.text()).isEqualTo("a\r\nc");
        assertThat(note.header("Content-Type")).isEqualTo("text/plain");
        assertThat(api.get(ENTRIES + "/note/line").path("freshMillis").asLong()).isBetween(3_480_000L, 3_610_000L);
        assertThat(api.send("GET", ENTRIES + "/mixed", "").text()).isEqualTo("a\r\nb\nc");
    }

    @Test
    void entriesAreShownAsStoredFilteredAndPurgedByTag() {
        signInAsWriter();
        put("offer", "[9007199254740993, 1e3]", "Cache-Tag", "sale");
        put("plain", "1");
        console.open("caches/b.prices?values=true", "[9007199254740993, 1e3]");

        console.open("caches/b.prices", "plain");
        console.field("tag").fill("sale");
        console.awaitAbsent("plain");
        console.click("Purge by tag");
        console.field("mode").selectOption("soft");
        console.submit(Map.of(), "Purge", "Purged 1 tag: sale.");

        assertThat(console.row("offer")).containsText("stale");
        console.open("caches/b.prices/offer", "stale for");
    }

    @Test
    void expiredEntryHasNoCopyAndADeletedCacheNoButtons() {
        signInAsWriter();
        put("brief", "1", "Cache-Control", "max-age=5, stale-while-revalidate=0, stale-if-error=600");
        console.open("caches/b.prices/brief");
        console.click("Read through n1");

        console.await("The entry has expired");
        new EntryCopies(page).awaitState("n1", "I");

        api.delete("/caches/b.prices");
        console.awaitAbsent("Read through n1", "Write entry");
    }

    @Test
    void writerDeletesOnlyItsOwnCache() {
        signInAsWriter();
        api.put("/caches/b.foreign", "{}");

        console.open("caches/b.foreign", "Purge by tag");
        console.awaitAbsent("Delete cache");
        console.open("caches/b.prices");
        console.click("Delete cache");
        console.submit(Map.of("confirmed", "b.prices"), "Delete cache", "b.prices was deleted.");
    }

    @Test
    void readerReadsThroughANodeButCannotWrite() {
        api.put("/caches/b.prices", "{}");
        api.put("/caches/secret", "{}");
        put("offer", "7");
        var key = createKey("reader-" + UUID.randomUUID(), "reader", "cache:b.");
        signIn(key);

        console.open("caches/b.prices/offer");
        console.click("Read through n1");

        new EntryCopies(page).awaitTransitions("n1", "I → E");
        console.awaitAbsent("Write through", "Replace value", "Delete entry");
        var reader = api.withKey(key);
        assertThat(reader.send("POST", ENTRIES + "/edit", "{\"key\": \"x\", \"base64\": \"\"}")
                        .status())
                .isEqualTo(403);
        assertThat(reader.send("GET", "/caches/secret/entries/x/probe?node=n1", "")
                        .status())
                .isEqualTo(403);
    }
}
