package io.holdfast.web.routing;

import io.holdfast.cluster.ClusterException;
import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.cluster.NoRoomException;
import io.holdfast.cluster.OutcomeUnknownException;
import io.holdfast.cluster.RequestReply;
import io.holdfast.core.Command;
import io.holdfast.core.IdempotencyKey;
import io.holdfast.core.Rejection;
import io.holdfast.core.Request;
import io.holdfast.core.Result;
import io.holdfast.web.BatchAccount;
import io.holdfast.web.BufferedRequest;
import io.holdfast.web.CapacityProblems;
import io.holdfast.web.Problem;
import io.holdfast.web.ProblemException;
import io.holdfast.web.ProblemType;
import io.holdfast.web.RequestInput;
import io.holdfast.web.RequestTrace;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The independent commands of one HTTP request to the coordination group. Each has its own idempotency key, fingerprint,
 * audit record and share of the rate limit, so it can be repeated in any other batch.
 */
public final class CoordinationBatch {

    /** One command and its outcome. */
    public static final class Item {

        private final String key;
        private final String operation;
        private final String object;
        private @Nullable Request request;
        private @Nullable RequestReply reply;
        private @Nullable Problem problem;
        private int status = ProblemType.OUTCOME_UNKNOWN.status();
        private String code = ProblemType.OUTCOME_UNKNOWN.code();

        private Item(String key, String operation, String object) {
            this.key = key;
            this.operation = operation;
            this.object = object;
        }

        /** Why the command did not reach its state machine; null if it did. */
        public @Nullable Problem problem() {
            return problem;
        }

        /** The command of an item without a problem. */
        public Command command() {
            return Objects.requireNonNull(request).command();
        }

        /** The result of an item without a problem. */
        public Result result() {
            return Objects.requireNonNull(reply).result();
        }

        public boolean isReplayed() {
            return reply != null && reply.replayed();
        }

        /** Records the response to this item for the audit trail. */
        public void answered(int answeredStatus, String problemCode) {
            status = answeredStatus;
            code = problemCode;
        }

        private void refuse(Problem why) {
            problem = why;
            answered(why.type().status(), why.type().code());
        }

        private BatchAccount.Outcome outcome() {
            var position = reply == null ? "" : CoordinationGroup.GROUP + '=' + reply.sequence();
            return new BatchAccount.Outcome(key, operation, object, status, code, position);
        }
    }

    private final BufferedRequest bufferedRequest;
    private final CoordinationGroup coordinationGroup;
    private final List<Item> items = new ArrayList<>();

    CoordinationBatch(BufferedRequest bufferedRequest, CoordinationGroup coordinationGroup) {
        this.bufferedRequest = bufferedRequest;
        this.coordinationGroup = coordinationGroup;
    }

    /**
     * Adds an item.
     *
     * @param key its idempotency key; null to derive one from the request's key and the item's position
     * @param operation the operation id in its audit record
     * @param object the resource in its audit record
     * @param content the item in a canonical form, for its fingerprint
     * @param command parses and authorizes the item; a {@link ProblemException} rejects only this item
     */
    public void add(@Nullable String key, String operation, String object, byte[] content, Supplier<Command> command) {
        var own = bufferedRequest.key();
        var name = key != null ? key : DataGroupMutation.partOf(own.key()) + IdempotencyKey.PART + items.size();
        var item =
                new Item(name.substring(0, Math.min(name.length(), IdempotencyKey.KEY_LENGTH_MAX)), operation, object);
        try {
            if (!items.isEmpty()) {
                BatchAccount.charge(bufferedRequest); // the first item was counted with the request
            }
            item.request = new Request(
                    RequestInput.valid(() -> new IdempotencyKey(own.principal(), name)),
                    bufferedRequest.fingerprint("", content),
                    null,
                    bufferedRequest.guard(),
                    command.get(),
                    bufferedRequest.level(),
                    0);
        } catch (ProblemException e) {
            item.refuse(e.problem());
        }
        items.add(item);
    }

    /**
     * Commits and applies the valid items, and returns all items in order.
     *
     * @param deferral returns how long a command may wait for another request to start its log entry
     * @throws ClusterException if the batch must be repeated
     */
    public List<Item> submit(Function<Command, Duration> deferral) {
        return RequestTrace.of(bufferedRequest).span("commit", CoordinationGroup.GROUP, () -> commit(deferral));
    }

    private List<Item> commit(Function<Command, Duration> deferral) {
        var valid = items.stream().filter(item -> item.request != null).toList();
        var shortest = valid.stream().map(Item::command).map(deferral).min(Duration::compareTo);
        var replies = coordinationGroup.submitAll(
                valid.stream().map(item -> Objects.requireNonNull(item.request)).toList(),
                shortest.orElse(Duration.ZERO));
        ClusterException failure = null;
        boolean mayHaveChanged = false;
        for (int i = 0; i < valid.size(); i++) {
            try {
                accept(valid.get(i), replies.get(i).get());
                mayHaveChanged = true;
            } catch (NoRoomException e) {
                valid.get(i).refuse(CapacityProblems.of(e));
            } catch (ClusterException e) {
                failure = e;
                mayHaveChanged |= e instanceof OutcomeUnknownException;
            }
        }
        if (failure != null && mayHaveChanged) {
            audit();
            throw new OutcomeUnknownException("not all operations were confirmed: " + failure.getMessage());
        }
        if (failure != null) {
            throw failure;
        }
        return items;
    }

    private static void accept(Item item, RequestReply reply) {
        item.reply = reply;
        if (reply.result() instanceof Rejection rejection) {
            item.refuse(Mutation.problem(rejection));
        }
    }

    /** Passes the outcomes of all items to the audit trail. */
    public void audit() {
        BatchAccount.report(bufferedRequest, items.stream().map(Item::outcome).toList());
    }
}
