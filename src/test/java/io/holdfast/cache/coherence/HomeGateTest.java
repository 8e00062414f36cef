package io.holdfast.cache.coherence;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cache.CacheCommand;
import io.holdfast.cache.CacheEvent;
import io.holdfast.cache.CacheKey;
import io.holdfast.cache.CacheLimits;
import io.holdfast.cache.CacheName;
import io.holdfast.cache.CacheQueryResult;
import io.holdfast.cache.CacheQueryResult.EntryLookup;
import io.holdfast.cache.CacheQueryResult.Kind;
import io.holdfast.cache.EntryContent;
import io.holdfast.cache.Freshness;
import io.holdfast.cache.partition.NodeLeaseEvent;
import io.holdfast.cache.protocol.HomeSettings;
import io.holdfast.cache.protocol.InvalidationScope;
import io.holdfast.cache.protocol.MessageToHome;
import io.holdfast.cache.protocol.MessageToNode;
import io.holdfast.cluster.ClusterNode;
import io.holdfast.cluster.DataGroup;
import io.holdfast.cluster.DataGroupReply;
import io.holdfast.cluster.EventFeed;
import io.holdfast.cluster.ProposalGate;
import io.holdfast.cluster.TermConfirmation;
import io.holdfast.core.Payload;
import io.holdfast.core.RemoteQuery;
import io.holdfast.core.RemoteQueryResult;
import io.holdfast.core.Request;
import io.holdfast.core.Topic;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class HomeGateTest {

    private static final CacheKey A = new CacheKey(new CacheName("things"), "a");
    private static final long LEASE = 7;
    private static final CoherenceMessage.MessageCodec SCRIPT = new CoherenceMessage.MessageCodec();

    /** The largest message that nodes accept. */
    private static final int MESSAGE_BYTES_MAX = 16 << 20;

    /** A group that this node leads, and one node with a lease. */
    private static final class Group implements DataGroup {
        private EntryLookup entryLookup = entryLookup(10, List.of());
        private int looked;

        static EntryLookup entryLookup(int bytes, List<String> tags) {
            var content = new EntryContent("text/plain", false, new Payload(new byte[bytes]));
            return new EntryLookup(
                    Kind.PRESENT,
                    1,
                    content,
                    Freshness.NEVER_EXPIRES,
                    tags,
                    0,
                    Long.MAX_VALUE,
                    Long.MAX_VALUE,
                    false,
                    false,
                    1,
                    1);
        }

        @Override
        public String name() {
            return "data-0";
        }

        @Override
        public boolean leads() {
            return true;
        }

        @Override
        public boolean isHere() {
            return true;
        }

        @Override
        public @Nullable ClusterNode leader() {
            return null;
        }

        @Override
        public DataGroupReply submit(Request request, Payload note) {
            throw new UnsupportedOperationException();
        }

        @Override
        public <A extends RemoteQueryResult> A ask(RemoteQuery<A> remoteQuery) {
            throw new UnsupportedOperationException();
        }

        @Override
        public long confirmTerm(@Nullable TermConfirmation asker) {
            return 1;
        }

        @Override
        @SuppressWarnings("unchecked") // the query determines the type of its result
        public <A extends RemoteQueryResult> A askLocal(RemoteQuery<A> remoteQuery) {
            looked++;
            return (A) entryLookup;
        }

        @Override
        public Parked park(Topic topic) {
            throw new UnsupportedOperationException();
        }

        @Override
        public @Nullable EventFeed events() {
            return null;
        }
    }

    private final Group group = new Group();
    private final LinkedBlockingQueue<MessageToNode> orders = new LinkedBlockingQueue<>();
    private final List<Supplier<CoherenceMessage.Offer>> offers = new ArrayList<>();
    private int resumptions;
    private final HomeGate home = new HomeGate(
            group,
            new HomeSettings(3_000, 200, 100, 8, 1_000),
            (_, _) -> true,
            new HomeOutput() {
                @Override
                public void order(String node, String group, MessageToNode order) {
                    orders.add(order);
                }

                @Override
                public void offer(String node, String group, Supplier<CoherenceMessage.Offer> offer) {
                    offers.add(offer);
                }

                @Override
                public void cleaned(DataGroup group, CacheEvent.Cleaned event) {}

                @Override
                public void expire(DataGroup group, CacheCommand.ExpireNode command) {}

                @Override
                public void resumeTicks() {
                    resumptions++;
                }
            },
            new HomeMeters(new SimpleMeterRegistry()),
            SCRIPT,
            Duration.ofSeconds(5));

    @BeforeEach
    void leads() {
        home.leading(1, _ -> new CacheQueryResult.NodeLeases(List.of()));
        home.applied(List.of(new NodeLeaseEvent.Opened("n2", LEASE, 60_000)));
    }

    /** Changes an entry that n2 has read, up to the point where the change is in the log. */
    private ProposalGate.Pass changed() throws Exception {
        assertThat(home.answerRead(new CoherenceMessage.Read("data-0", "n2", A, LEASE, null))
                        .grant())
                .isNotNull();
        group.looked = 0;
        var write = CoherentCluster.write(A, "blue", Freshness.NEVER_EXPIRES, List.of());
        var admitted = CompletableFuture.supplyAsync(() -> home.admit(new Request(null, 0, null, write), Payload.NONE));
        var order = (MessageToNode.Invalidate) orders.poll(5, TimeUnit.SECONDS);
        var refreshRequest = new MessageToHome.RefreshRequest(1, LEASE);
        var done =
                new MessageToHome.Invalidated(A, order.term(), order.round(), MessageToHome.Use.USED, refreshRequest);
        home.done("n2", new CoherenceMessage.Done(List.of(done), List.of()));
        return admitted.get(5, TimeUnit.SECONDS);
    }

    @Test
    void newLeadershipAndNewLeaseEachResumeTheTicks() {
        assertThat(resumptions).isEqualTo(2);
    }

    @Test
    void refreshValueIsReadWhenSentAndDoesNotDelayTheWriter() throws Exception {
        changed().applied(false);
        int looked = group.looked;

        var offer = offers.getFirst().get();

        assertThat(looked).isZero();
        assertThat(offer.shown().lookup()).isEqualTo(group.entryLookup);
        assertThat(home.view(A).holders()).containsExactly("n2");
    }

    @Test
    void nodeThatGetsNoRefreshIsNotRecordedAsAHolder() throws Exception {
        group.entryLookup = Group.entryLookup(CopyRefresh.WEIGHT_MAX, List.of());
        changed().applied(false);

        var offer = offers.getFirst().get();

        assertThat(offer.shown()).isNull();
        assertThat(home.view(A).holders()).isEmpty();
    }

    @Test
    void writerWithoutAGrantIsNotRecordedAsAHolder() {
        var write = CoherentCluster.write(A, "blue", Freshness.NEVER_EXPIRES, List.of());
        for (int bytes : List.of(10, CopyRefresh.WEIGHT_MAX)) {
            group.entryLookup = Group.entryLookup(bytes, List.of());
            var dropped = List.of(new InvalidationScope.Dropped(A, 1, Long.MAX_VALUE - 1));
            var pass = home.admit(
                    new Request(null, 0, null, write), SCRIPT.write(new CoherenceMessage.Writer("n2", LEASE, dropped)));
            pass.applied(false);

            assertThat(pass.note().isEmpty()).isEqualTo(bytes > 10);
            assertThat(home.view(A).holders()).isEqualTo(bytes > 10 ? List.of() : List.of("n2"));
        }
    }

    @Test
    void droppedCacheLeavesNothingInTheDirectory() throws Exception {
        home.answerRead(new CoherenceMessage.Read("data-0", "n2", A, LEASE, null));
        assertThat(home.known()).isOne();
        var drop = new Request(null, 0, null, new CacheCommand.Drop(A.cache(), 1));
        var admitted = CompletableFuture.supplyAsync(() -> home.admit(drop, Payload.NONE));
        var order = (MessageToNode.InvalidateTags) orders.poll(5, TimeUnit.SECONDS);
        var done = new MessageToHome.TagsInvalidated(order.term(), order.round());
        home.done("n2", new CoherenceMessage.Done(List.of(), List.of(done)));

        admitted.get(5, TimeUnit.SECONDS).applied(false);

        assertThat(home.known()).isZero();
    }

    @Test
    void largestBatchFitsInOneMessage() throws Exception {
        var tags = Collections.nCopies(CacheLimits.TAGS_MAX, "\u20ac".repeat(CacheLimits.TAG_LENGTH_MAX));
        int most = CopyRefresh.WEIGHT_MAX - new CachedValue(Group.entryLookup(0, tags), 0).weight();

        for (int bytes : List.of(most, most + 1, 8 * 1_024)) {
            group.entryLookup = Group.entryLookup(bytes, tags);
            changed().applied(false);
            var offer = offers.getLast().get();

            var all = Collections.nCopies(CoherenceSendQueue.BATCH_MAX, offer);
            var message = SCRIPT.write(new CoherenceMessage.HomeBatch("data-0", all, List.of(), List.of(), List.of()));
            assertThat(offer.shown() != null).isEqualTo(bytes <= most);
            assertThat(message.bytes().length + CoherenceSendQueue.BATCH_MAX * CacheLimits.KEY_BYTES_MAX)
                    .isLessThan(MESSAGE_BYTES_MAX);
        }
    }
}
