package io.holdfast.placement;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Pins the hashes that have placed stored data, so the expected values must never change. Text with an unpaired
 * surrogate has placed nothing, because no command accepts it; see {@code UnwritableTextTest}.
 */
class StoredPlacementTest {

    @ParameterizedTest
    @CsvSource(textBlock = """
            '',                       0,    0,          5856769381305702543
            a,                        434,  1009084850, 1686042983229927579
            ab,                       863,  465557342,  -8202991717940963811
            abc,                      1018, 870159353,  -592161989342886155
            orders,                   137,  1964526729, 7303567316300962757
            Müller,                   226,  1461628129, -1665233823075861178
            注文,                     480,  1380967904, 1980495377526225515
            🔒,                       603,  216463963,  8992240131507254383
            aö€𝄞z,                    799,  1956298526, 266062511532901134
            \u0080\u07ff\u0800\uffff, 412,  1314906523, 3763492795442514280
            """)
    void textKeepsItsSlotShardAndScore(String text, int slot, int shard, long score) {
        assertThat(HashSlots.of(text, 0)).isEqualTo(slot);
        assertThat(HashSlots.shard(text, Integer.MAX_VALUE)).isEqualTo(shard);
        assertThat(Placement.score(3, text)).isEqualTo(score);
    }
}
