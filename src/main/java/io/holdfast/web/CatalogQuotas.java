package io.holdfast.web;

import io.holdfast.core.AccessRole;
import io.holdfast.core.CatalogMachine;
import io.holdfast.core.Command;
import io.holdfast.core.Quota;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.stereotype.Component;

/** Limits the caches, queues and semaphores that the caller creates, and lets it delete them again. */
@Component
@EnableConfigurationProperties(QuotaProperties.class)
public final class CatalogQuotas {

    private final QuotaProperties properties;

    CatalogQuotas(QuotaProperties properties) {
        this.properties = properties;
    }

    public @Nullable Quota forCaches() {
        return quota("cache", properties.cachesMax());
    }

    public @Nullable Quota forQueues() {
        return quota("queue", properties.queuesMax());
    }

    public @Nullable Quota forSemaphores() {
        return quota("semaphore", properties.semaphoresMax());
    }

    /** The limit applies to each data group. */
    public @Nullable Quota forSchedules() {
        return quota("queue", properties.schedulesMax());
    }

    /** Null without authentication. A caller that may delete all definitions has no limit. */
    private @Nullable Quota quota(String kind, int max) {
        var caller = Caller.current();
        if (caller.principal().isEmpty()) {
            return null;
        }
        return new Quota(
                caller.principal(), caller.access().allows(AccessRole.OPERATOR, kind, "") ? Integer.MAX_VALUE : max);
    }

    /** @param kind cache, queue, schedule or semaphore */
    public static Problem exhausted(ProblemType type, String kind) {
        return Problem.of(
                type,
                "%s has created as many %ss as one principal may; delete some, or raise holdfast.security.%ss-max"
                        .formatted(Caller.current().principal(), kind, kind));
    }

    /**
     * Authorizes a deletion, and returns its version condition. For a creator, the condition matches only the
     * definition that was checked, because another principal may recreate it meanwhile.
     *
     * @param current reads the definition linearizably
     * @throws ProblemException unless the caller is an operator or the creator
     */
    public static long versionToDelete(
            String kind, String name, long ifVersion, Supplier<? extends CatalogMachine.@Nullable Definition> current) {
        var caller = Caller.current();
        if (caller.access().allows(AccessRole.OPERATOR, kind, name)) {
            return ifVersion;
        }
        var definition = current.get();
        if (definition != null && !caller.principal().equals(definition.creator())) {
            caller.require(AccessRole.OPERATOR, kind, name);
        }
        // A command that cannot succeed is still submitted, so that a retry gets its original result.
        return definition != null && (ifVersion == Command.ANY_VERSION || ifVersion == definition.version())
                ? definition.version()
                : Long.MAX_VALUE;
    }

    /**
     * Authorizes the deletion of a definition that has no version.
     *
     * @return the creator that the definition must have; null for an operator
     */
    public static @Nullable String creatorToDelete(String kind, String name) {
        var caller = Caller.current();
        return caller.access().allows(AccessRole.OPERATOR, kind, name) ? null : caller.principal();
    }
}
