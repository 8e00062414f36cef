package io.holdfast.raft.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FastestFollowersTest {

    private final FastestFollowers<Integer> followers = new FastestFollowers<>();

    private int[] waiting(int voters, long nowNanos) {
        return IntStream.range(0, voters - 1)
                .filter(follower -> followers.canWait(follower, voters, nowNanos))
                .toArray();
    }

    @Test
    void theSecondToAcknowledgeCanWaitUntilItOvertakes() {
        assertThat(waiting(3, 0)).isEmpty();

        followers.acknowledged(1, 7);
        followers.acknowledged(0, 7);
        followers.acknowledged(1, 7);
        assertThat(waiting(3, 0)).containsExactly(0);

        followers.acknowledged(0, 8);
        assertThat(waiting(3, 0)).containsExactly(1);
    }

    @Test
    void aFollowerTakesThePlaceOfOneThatLeaves() {
        followers.acknowledged(0, 7);
        followers.acknowledged(1, 5);

        followers.remove(0);

        assertThat(waiting(3, 0)).isEmpty();
    }

    @Test
    void nobodyWaitsWhileFollowersAnswerReads() {
        followers.acknowledged(0, 7);
        followers.acknowledged(1, 7);

        assertThat(followers.readAtFollower(0)).contains(1);
        assertThat(followers.readAtFollower(0)).isEmpty();

        assertThat(waiting(3, FastestFollowers.READ_NANOS - 1)).isEmpty();
        assertThat(waiting(3, FastestFollowers.READ_NANOS)).containsExactly(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 4, 5, 7})
    void thoseThatDoNotWaitAreAMajorityAndAhead(int voters) {
        var random = new Random(voters);
        var indexes = new long[voters - 1];
        IntStream.range(0, indexes.length).forEach(follower -> followers.acknowledged(follower, 0));
        for (int step = 0; step < 1_000; step++) {
            int follower = random.nextInt(indexes.length);
            indexes[follower] += random.nextInt(3);
            followers.acknowledged(follower, indexes[follower]);

            long committed = Arrays.stream(indexes).sorted().toArray()[indexes.length - voters / 2];
            var waiting = waiting(voters, 0);
            assertThat(voters - waiting.length).isEqualTo(voters / 2 + 1);
            assertThat(Arrays.stream(waiting)).allMatch(late -> indexes[late] <= committed);
        }
    }
}
