package io.holdfast.apikey.web;

import static io.holdfast.apikey.ApiKeyPrimitive.KEYS;

import io.holdfast.apikey.ApiKeyCommand.Begin;
import io.holdfast.apikey.ApiKeyMachine;
import io.holdfast.apikey.ApiKeyResult;
import io.holdfast.cluster.ClusterException;
import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.cluster.PeriodicTask;
import io.holdfast.core.Request;
import io.holdfast.web.AccessProperties;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.SmartLifecycle;
import org.springframework.stereotype.Component;

/**
 * Creates the first admin key if authentication is required and no such key exists yet. The leader writes it to its
 * log, unless the key was configured. It stops as soon as there is an unrestricted admin key.
 */
@Component
final class BootstrapKey implements SmartLifecycle {

    static final String PRINCIPAL = "admin";

    private static final Duration TICK = Duration.ofMillis(250);
    private static final Logger LOG = LoggerFactory.getLogger(BootstrapKey.class);

    private final CoordinationGroup coordinationGroup;
    private final ApiKeyGenerator apiKeyGenerator;
    private final @Nullable BearerKey configured;
    private final boolean required;
    private final PeriodicTask task = new PeriodicTask("first-key", TICK, this::tick);

    BootstrapKey(CoordinationGroup coordinationGroup, ApiKeyGenerator apiKeyGenerator, AccessProperties access) {
        this.coordinationGroup = coordinationGroup;
        this.apiKeyGenerator = apiKeyGenerator;
        this.required = access.isRequired();
        var text = access.firstKey();
        this.configured = text == null ? null : BearerKey.parse(text);
        if (text != null && configured == null) {
            throw new IllegalArgumentException(
                    "holdfast.security.admin-key is not a valid key; generate one with ./holdfast keys mint");
        }
    }

    @Override
    public void start() {
        if (required) {
            task.startVirtual();
        }
    }

    private void tick() {
        try {
            if (ensureKey()) {
                task.finish();
            }
        } catch (RuntimeException e) {
            LOG.error("cannot create the first admin key; restart this node to retry", e);
            task.finish();
        }
    }

    /** Whether there is an unrestricted admin key; creates one if necessary and possible. */
    boolean ensureKey() {
        try {
            return coordinationGroup.readLocal(KEYS, (all, _) -> all.hasAdmin())
                    || (coordinationGroup.leads() && begin());
        } catch (ClusterException _) {
            return false;
        }
    }

    private boolean begin() {
        // This node's copy may lag behind, so read linearizably before creating a key.
        if (coordinationGroup.read(KEYS, (ApiKeyMachine all, long _) -> all.hasAdmin())) {
            return true;
        }
        var token = configured == null ? apiKeyGenerator.generate() : configured;
        var begin = new Begin(token.key(), PRINCIPAL, token.hash());
        var result = coordinationGroup.submit(new Request(null, 0, null, begin)).result();
        if (result instanceof ApiKeyResult.Created && configured == null) {
            LOG.warn(
                    "created the first admin key. It is shown only once: create other keys with it, then revoke"
                            + " it. key={}",
                    Objects.requireNonNull(token).token());
        }
        return true;
    }

    @Override
    public void stop() {
        task.stop();
    }

    @Override
    public boolean isRunning() {
        return task.isRunning();
    }
}
