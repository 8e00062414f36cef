package io.holdfast.wire;

import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.holdfast.cache.CacheCommand.Purge;
import io.holdfast.cache.CacheKey;
import io.holdfast.cache.CacheName;
import io.holdfast.cache.EntryContent;
import io.holdfast.core.AccessRole;
import io.holdfast.core.AccessRule;
import io.holdfast.core.FencingToken;
import io.holdfast.core.Guard;
import io.holdfast.core.IdempotencyKey;
import io.holdfast.core.ImplicitSession;
import io.holdfast.core.Owner;
import io.holdfast.core.Payload;
import io.holdfast.core.SessionId;
import io.holdfast.election.Candidate;
import io.holdfast.election.ElectionCommand.Proclaim;
import io.holdfast.election.ElectionName;
import io.holdfast.election.ElectionTerm;
import io.holdfast.lock.LockCommand.ForceRelease;
import io.holdfast.lock.LockCommand.Release;
import io.holdfast.lock.LockCommand.RequestRevoke;
import io.holdfast.lock.LockName;
import io.holdfast.membergroup.MemberGroupCommand.Join;
import io.holdfast.membergroup.MemberGroupName;
import io.holdfast.membergroup.MemberName;
import io.holdfast.nodes.NodeCommand.Retire;
import io.holdfast.queue.NewMessage;
import io.holdfast.queue.QueueCommand.Receive;
import io.holdfast.queue.QueueCommand.Redrive;
import io.holdfast.queue.QueueName;
import io.holdfast.queue.Settlement;
import io.holdfast.queue.Shard;
import io.holdfast.session.SessionCommand.OpenSession;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/**
 * An unpaired surrogate cannot be written to the log, so it is rejected earlier, with an error that names the field.
 */
class UnwritableTextTest {

    private static final String BROKEN = "a\ud83d";
    private static final SessionId SESSION = new SessionId(1, 2);
    private static final LockName LOCK = new LockName("l");
    private static final FencingToken TOKEN = new FencingToken(1);
    private static final Shard SHARD = new Shard(new QueueName("q"), 0);

    private static DynamicTest refused(String field, Runnable made) {
        return DynamicTest.dynamicTest(
                field,
                () -> assertThatIllegalArgumentException()
                        .isThrownBy(made::run)
                        .withMessageStartingWith(field)
                        .withMessageContaining("half a surrogate pair"));
    }

    @TestFactory
    Stream<DynamicTest> unencodableTextIsRefusedWithTheFieldName() {
        return Stream.of(
                refused("a lock's name", () -> new LockName(BROKEN)),
                refused("a member's name", () -> new MemberName(BROKEN)),
                refused("a cache's name", () -> new CacheName(BROKEN)),
                refused("the lock of a guard", () -> new Guard(BROKEN, 1)),
                refused("the prefix of a rule", () -> new AccessRule("lock", BROKEN, AccessRole.READER)),
                refused("a principal", () -> new IdempotencyKey(BROKEN, "k")),
                refused("a session's name", () -> new ImplicitSession(SESSION, BROKEN, 10_000)),
                refused("metadata", () -> new OpenSession(SESSION, "s", 10_000, Map.of("k", BROKEN))),
                refused("a metadata key", () -> new OpenSession(SESSION, "s", 10_000, Map.of(BROKEN, "v"))),
                refused("an owner's name", () -> new Owner(SESSION, BROKEN)),
                refused("an owner's name", () -> new Release(LOCK, SESSION, BROKEN, TOKEN, 1)),
                refused("an owner's name", () -> new io.holdfast.core.Owner(SESSION, BROKEN)),
                refused("reason", () -> new RequestRevoke(LOCK, BROKEN, 0, false)),
                refused("by", () -> new ForceRelease(LOCK, null, null, "", BROKEN, 0)),
                refused("a candidate's name", () -> new Candidate(SESSION, BROKEN)),
                refused("a value", () -> new Proclaim(new ElectionName("e"), SESSION, new ElectionTerm(1), BROKEN)),
                refused("a value", () -> new Join(new MemberGroupName("g"), new MemberName("m"), SESSION, BROKEN)),
                refused("a node's name", () -> new Retire(BROKEN, io.holdfast.nodes.NodeCommand.Cause.REQUESTED)),
                refused("a group", () -> new NewMessage(BROKEN, null, 0, 0, 0, 0, Payload.NONE)),
                refused("a deduplication id", () -> new NewMessage(null, BROKEN, 0, 0, 0, 0, Payload.NONE)),
                refused("a consumer's name", () -> new Receive(SHARD, 1, 1, 0, BROKEN, 0)),
                refused("a reason", () -> new Settlement(1, 1, 1, Settlement.Verdict.BURY, 0, BROKEN)),
                refused("a group", () -> new Redrive(SHARD, "t", BROKEN, null, 0)),
                refused("a reason", () -> new Redrive(SHARD, "t", null, BROKEN, 0)),
                refused("a key", () -> new CacheKey(new CacheName("c"), BROKEN)),
                refused("a content type", () -> new EntryContent(BROKEN, false, Payload.NONE)),
                refused("a tag", () -> new Purge(new CacheName("c"), List.of(BROKEN), false)));
    }
}
