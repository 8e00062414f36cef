package io.holdfast.security.apikey.web;

import static io.holdfast.security.apikey.ApiKeyPrimitive.KEYS;

import io.holdfast.cluster.ClusterException;
import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.cluster.NodeDirectory;
import io.holdfast.concurrent.PeriodicScheduler;
import io.holdfast.concurrent.PeriodicTask;
import io.holdfast.concurrent.PeriodicWork;
import io.holdfast.core.Access;
import io.holdfast.core.Request;
import io.holdfast.core.Result;
import io.holdfast.security.apikey.ApiKeyCommand;
import io.holdfast.security.apikey.ApiKeyCommand.Begin;
import io.holdfast.security.apikey.ApiKeyCommand.Create;
import io.holdfast.security.apikey.ApiKeyCommand.Revoke;
import io.holdfast.security.apikey.ApiKeyId;
import io.holdfast.security.apikey.ApiKeyResult;
import io.holdfast.security.apikey.ApiKeyView;
import io.holdfast.web.AccessProperties;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.env.Environment;
import org.springframework.stereotype.Component;

/**
 * Creates the configured admin key in a cluster with authentication that has no unrestricted one. A key that may have been
 * revoked is created only to replace a key that the operator names.
 */
@Component
final class BootstrapKey implements SmartLifecycle {

    static final String PRINCIPAL = "admin";

    private static final Duration TICK = Duration.ofMillis(250);
    private static final Duration CREATION_TIMEOUT = Duration.ofSeconds(5);
    private static final Logger LOG = LoggerFactory.getLogger(BootstrapKey.class);

    private final CoordinationGroup coordinationGroup;
    private final @Nullable BearerKey configured;
    private final boolean required;
    private final @Nullable ApiKeyId lost;
    private final UsedAdminKeys used;
    private final CountDownLatch firstSettled = new CountDownLatch(1);
    private final PeriodicTask task;

    /** Whether the last check of the current state left nothing to do while an admin key exists. */
    private boolean isSettled;

    private String lastWarning = "";

    BootstrapKey(
            CoordinationGroup coordinationGroup,
            AccessProperties access,
            KeyRecoveryProperties recovery,
            Environment environment,
            PeriodicScheduler scheduler) {
        this.task =
                scheduler.selfPaced(PeriodicWork.FIRST_KEY, () -> ensureKey() ? PeriodicWork.FIRST_KEY.period() : TICK);
        this.lost = recovery.lostKey();
        this.used = new UsedAdminKeys(NodeDirectory.of(environment));
        this.coordinationGroup = coordinationGroup;
        this.required = access.isRequired();
        var text = access.firstKey();
        this.configured = text == null ? null : BearerKey.parse(text);
        if (text != null && configured == null) {
            throw new KeySettingException(
                    "holdfast.security.admin-key is not a valid key; generate one with ./holdfast keys mint");
        }
        if (lost != null && (!required || configured == null || configured.key().equals(lost))) {
            throw new KeySettingException(KeyRecoveryProperties.PROPERTY + " requires authentication, and a new"
                    + " holdfast.security.admin-key with another id; generate one with ./holdfast keys mint");
        }
    }

    @Override
    public void start() {
        if (required) {
            task.start();
        }
    }

    /** Creates or replaces a key if necessary and possible; returns whether nothing remains to be done. */
    boolean ensureKey() {
        try {
            if (!isSettled || !coordinationGroup.readLocal(KEYS, (all, _) -> all.hasAdmin())) {
                isSettled = reconcile();
            }
            if (isSettled) {
                firstSettled.countDown();
            }
            return isSettled;
        } catch (ClusterException _) {
            return false;
        }
    }

    /**
     * Waits until the leader has had the opportunity to create this key, if it is the configured one. A new cluster
     * accepts requests slightly earlier, and clients do not retry a request whose key was rejected.
     *
     * @return whether the key is the configured one, and so may exist by now
     */
    boolean awaitCreation(ApiKeyId key) {
        if (configured == null || !configured.key().equals(key)) {
            return false;
        }
        try {
            if (lost != null || !used.contains(coordinationGroup.view().clusterId(), key)) {
                var _ = firstSettled.await(CREATION_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        return true;
    }

    private boolean reconcile() {
        if (configured == null) {
            if (coordinationGroup.leads() && admins().isEmpty()) {
                warn("the cluster has no admin key; generate one with holdfast keys mint, set it as"
                        + " holdfast.security.admin-key on all nodes, and restart them");
            }
            return true;
        }
        if (coordinationGroup.leads()) {
            var before = admins();
            if (before.isEmpty()) {
                begin(configured);
            } else if (lost != null && hasLostKey(before)) {
                replace(lost, configured);
            }
        }
        var admins = admins();
        if (admins.isEmpty() || hasLostKey(admins)) {
            return false;
        }
        used.add(coordinationGroup.view().clusterId(), configured.key());
        if (!isAmong(admins, configured)) {
            warn(
                    "holdfast.security.admin-key is not a key of this cluster, or not an admin, and has no effect. If it was"
                            + " revoked, no action is needed. If it is new and an admin key is lost, set "
                            + KeyRecoveryProperties.PROPERTY
                            + " on all nodes to the id of the lost key, one of: "
                            + admins.stream()
                                    .map(key -> key.key() + " (" + key.principal() + ")")
                                    .collect(Collectors.joining(", ")));
        }
        return true;
    }

    /** Reads linearizably, because this node's copy may lag behind. */
    private List<ApiKeyView> admins() {
        return coordinationGroup.read(KEYS, (all, _) -> all.admins());
    }

    private boolean hasLostKey(List<ApiKeyView> admins) {
        return admins.stream().anyMatch(key -> key.key().equals(lost));
    }

    private static boolean isAmong(List<ApiKeyView> admins, BearerKey token) {
        return admins.stream()
                .anyMatch(key -> key.key().equals(token.key()) && key.hash().matches(token.hash()));
    }

    private void begin(BearerKey token) {
        if (used.contains(coordinationGroup.view().clusterId(), token.key())) {
            warn(
                    "the last admin key has expired, and holdfast.security.admin-key is not used again, because it may have"
                            + " been revoked; configure a new one from ./holdfast keys mint, and restart the nodes");
            return;
        }
        create(token, principal -> new Begin(token.key(), principal, token.hash()));
    }

    /** The old key is revoked last, so that the next leader completes an interrupted replacement. */
    private void replace(ApiKeyId old, BearerKey token) {
        if (!isAmong(admins(), token)) {
            create(token, principal -> new Create(token.key(), principal, token.hash(), Access.ALL, 0));
        }
        if (submit(new Revoke(old)) instanceof ApiKeyResult.Revoked) {
            LOG.warn(
                    "replaced the admin key {} with {}; {} can be removed",
                    old,
                    token.key(),
                    KeyRecoveryProperties.PROPERTY);
        }
    }

    /** Uses a principal of its own for the key if the usual one has the maximum number of keys. */
    private void create(BearerKey token, Function<String, ApiKeyCommand> forPrincipal) {
        var result = submit(forPrincipal.apply(PRINCIPAL));
        if (result.equals(new ApiKeyResult.Refused(ApiKeyResult.Reason.LIVE_MAX))) {
            result = submit(forPrincipal.apply(PRINCIPAL + '-' + token.key()));
        }
        if (result instanceof ApiKeyResult.Refused(var reason)) {
            throw new IllegalStateException("cannot create the admin key " + token.key() + ": "
                    + (reason == ApiKeyResult.Reason.TAKEN
                            ? "its id is in use; configure a new one from ./holdfast keys mint"
                            : "the cluster has the maximum number of keys"));
        }
    }

    private Result submit(ApiKeyCommand command) {
        return coordinationGroup.submit(Request.unkeyed(command)).result();
    }

    private void warn(String message) {
        if (!message.equals(lastWarning)) {
            lastWarning = message;
            LOG.warn("{}", message);
        }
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
