package io.holdfast.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FormerMembershipTest {

    @TempDir
    private Path data;

    private Path group;
    private Path file;

    @BeforeEach
    void places() {
        group = data.resolve("raft").resolve("g");
        file = data.resolve("absent-g");
    }

    @Test
    void aRemovedNodeKeepsItsTermAndVote() throws IOException {
        promise("term=7\nvotedFor=n2\n");

        assertThat(FormerMembership.of(group, 5, 40)).isEqualTo(new FormerMembership(7, "n2", 40, false));
        assertThat(FormerMembership.of(group, 7, 40)).isEqualTo(new FormerMembership(7, "n2", 40, false));
    }

    /** The node cannot have voted in a term that it did not know. */
    @Test
    void removedNodeAdoptsTheHigherTermInWhichItsRemovalWasConfirmed() throws IOException {
        promise("term=7\nvotedFor=n2\n");

        assertThat(FormerMembership.of(group, 9, 40)).isEqualTo(new FormerMembership(9, "", 40, false));
        assertThat(FormerMembership.of(data.resolve("nowhere"), 9, 40))
                .isEqualTo(new FormerMembership(9, "", 40, false));
    }

    @Test
    void termAndIndexNeverDecrease() {
        var formerMembership = new FormerMembership(7, "n2", 40, false);

        assertThat(formerMembership.until(6, 30)).isEqualTo(formerMembership);
        assertThat(formerMembership.until(7, 50)).isEqualTo(new FormerMembership(7, "n2", 50, false));
        assertThat(formerMembership.until(8, 50)).isEqualTo(new FormerMembership(8, "", 50, false));
    }

    @Test
    void aVoteCastAfterRejoiningIsKeptAtTheNextRemoval() throws IOException {
        promise("term=9\nvotedFor=n3\n");

        var again = new FormerMembership(7, "n2", 40, true).withVoteOf(group);

        assertThat(again).isEqualTo(new FormerMembership(9, "n3", 40, false));
    }

    @Test
    void theRecordCanBeStoredLoadedAndDeleted() {
        var formerMembership = new FormerMembership(7, "n2.cafe", 40, true);
        assertThat(FormerMembership.load(file)).isNull();

        formerMembership.store(file);

        assertThat(FormerMembership.load(file)).isEqualTo(formerMembership);
        FormerMembership.end(file);
        assertThat(FormerMembership.load(file)).isNull();
    }

    @Test
    void theDirectoryForRejoiningHoldsOnlyTermAndVote() throws IOException {
        new FormerMembership(7, "n2", 40, true).begin(group);

        assertThat(new RaftMetadata(group.resolve("current")).voteDamage(7)).isNull();
        assertThat(FormerMembership.of(group, 0, 40)).isEqualTo(new FormerMembership(7, "n2", 40, false));
        try (var files = Files.list(group.resolve("current"))) {
            assertThat(files).hasSize(1);
        }
    }

    @Test
    void theDirectoryOfTheGroupIsDeleted() throws IOException {
        promise("term=7\nvotedFor=n2\n");

        FormerMembership.deleteGroup(group);
        FormerMembership.deleteGroup(group);

        assertThat(group).doesNotExist();
    }

    @Test
    void anUnreadableFileIsRejected() throws IOException {
        Files.writeString(file, "term=many\n");

        assertThatThrownBy(() -> FormerMembership.load(file))
                .isInstanceOf(UnsafeStorageException.class)
                .hasMessageContaining("absent-g");
    }

    private void promise(String text) throws IOException {
        Files.createDirectories(group.resolve("current"));
        Files.writeString(group.resolve("current").resolve("raft-meta"), text);
    }
}
