package io.holdfast.queue.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.anyString;
import static org.mockito.Mockito.doThrow;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.holdfast.cluster.DataGroups;
import io.holdfast.cluster.QueueMirrorControl.Refusal;
import io.holdfast.core.FeatureBound;
import io.holdfast.web.InMemoryCoordinationGroup;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.Test;

class MirrorWorkerTest {

    @Test
    void aRestoreThatFailsToStartCanBeRetried() {
        var cluster = new InMemoryCoordinationGroup(List.of()).named("new");
        var store = mock(MirrorStore.class);
        var mirror = mock(QueueMirror.class);
        when(mirror.hasNoQueues()).thenReturn(true);
        when(store.owner()).thenReturn("old");
        doThrow(new MirrorStore.Unreachable("read-only", null)).when(store).own(anyString());
        var worker = new MirrorWorker(
                cluster,
                store,
                mirror,
                () -> new QueueRestore(
                        cluster,
                        mock(DataGroups.class),
                        store,
                        mirror.queues(),
                        InstantSource.system(),
                        () -> FeatureBound.CURRENT),
                new MirrorProperties(true, "holdfast", Duration.ofMillis(50)));

        assertThat(worker.restore()).isEqualTo(Refusal.UNREACHABLE);
        assertThat(worker.restore()).as("the retry reaches Redis").isEqualTo(Refusal.UNREACHABLE);
    }
}
