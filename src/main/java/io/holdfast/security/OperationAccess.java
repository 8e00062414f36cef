package io.holdfast.security;

import static io.holdfast.core.AccessRole.ADMIN;
import static io.holdfast.core.AccessRole.OPERATOR;
import static io.holdfast.core.AccessRole.READER;
import static io.holdfast.core.AccessRole.WRITER;
import static io.holdfast.security.RequiredAccess.Extent.ALL;
import static io.holdfast.security.RequiredAccess.Extent.IN_BODY;
import static io.holdfast.security.RequiredAccess.Extent.LISTED;
import static io.holdfast.security.RequiredAccess.Extent.NAMED;
import static io.holdfast.security.RequiredAccess.Extent.NONE;
import static io.holdfast.security.RequiredAccess.Extent.OWNED;

import io.holdfast.core.AccessRole;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The role that each API operation requires, and the resources that it concerns. An operation without a row is
 * restricted to administrators, and a test fails for it.
 */
final class OperationAccess {

    private static final Map<String, RequiredAccess> TABLE = new Table()
            .kind("lock")
            .row(READER, NAMED, "getLock", "verifyToken")
            .row(READER, LISTED, "listLocks")
            .row(READER, OWNED, "getTicket")
            .row(READER, ALL, "getWaitGraph", "listDeadlocks")
            .row(WRITER, NAMED, "acquireLock", "convertLock", "releaseLock", "extendLock", "requestRevoke")
            .row(WRITER, IN_BODY, "acquireLocks", "releaseLocks", "extendLocks", "batchLocks")
            .row(WRITER, OWNED, "cancelTicket")
            .row(OPERATOR, NAMED, "forceRelease")
            .row(OPERATOR, ALL, "listForceReleases")
            .kind("semaphore")
            .row(READER, NAMED, "getSemaphore", "getPermitTicket")
            .row(READER, LISTED, "listSemaphores")
            .row(WRITER, NAMED, "defineSemaphore", "acquirePermits", "releasePermits", "extendPermits")
            .row(WRITER, NAMED, "cancelPermitTicket")
            // Also requires an operator, or the creator of the semaphore.
            .row(WRITER, NAMED, "deleteSemaphore")
            .row(OPERATOR, NAMED, "drainSemaphore", "undrainSemaphore")
            .kind("election")
            .row(READER, NAMED, "getElection", "getCandidacy")
            .row(READER, LISTED, "listElections")
            .row(WRITER, NAMED, "campaign", "proclaim", "resign", "withdrawCandidacy", "transferLeadership")
            .kind("group")
            .row(READER, NAMED, "getGroup")
            .row(READER, LISTED, "listGroups")
            .row(WRITER, NAMED, "joinGroup", "leaveGroup")
            .kind("queue")
            .row(READER, NAMED, "getQueue", "getQueueStats", "listQueueGroups", "getRedrive", "getQueueHistory")
            .row(READER, NAMED, "listQueueConsumers")
            .row(READER, LISTED, "listQueues")
            // These return message bodies, so readers must not call them.
            .row(WRITER, NAMED, "peekMessages", "getMessage")
            .row(WRITER, NAMED, "defineQueue", "sendMessage", "sendMessages", "cancelMessage", "rescheduleMessage")
            .row(WRITER, NAMED, "receiveMessages", "settleMessages", "acknowledgeMessage", "extendMessage")
            .row(WRITER, NAMED, "failMessage", "releaseMessage", "buryMessage")
            .row(WRITER, NAMED, "patchQueue")
            // Also requires an operator, or the creator of the queue.
            .row(WRITER, NAMED, "deleteQueue")
            .row(OPERATOR, NAMED, "pauseQueue", "resumeQueue", "purgeQueue")
            .row(OPERATOR, NAMED, "redriveQueue", "cancelRedrive")
            // These omit the message unless the caller is a writer.
            .row(READER, NAMED, "getSchedule", "listSchedules")
            .row(READER, LISTED, "listAllSchedules")
            .row(WRITER, NAMED, "defineSchedule", "deleteSchedule", "pauseSchedule", "resumeSchedule", "runSchedule")
            .row(READER, ALL, "getMirror")
            .row(OPERATOR, ALL, "discardMirror", "restoreMirror")
            .kind("topic")
            .row(READER, LISTED, "listTopics")
            .row(WRITER, NAMED, "publishMessage", "publishMessages")
            .kind("cache")
            .row(READER, NAMED, "getCache", "getCacheStats", "getCacheLine", "listCacheEvents", "getCacheHistory")
            .row(READER, NAMED, "getCacheEntry", "getCacheEntries", "listCacheEntries", "getCacheView")
            .row(READER, NAMED, "probeCacheEntry")
            .row(READER, LISTED, "listCaches")
            .row(READER, ALL, "listCacheNodes", "listCacheClients")
            .row(READER, NONE, "openCacheLease", "pollCacheLease", "closeCacheLease")
            .row(WRITER, NAMED, "defineCache", "putCacheEntry", "deleteCacheEntry", "patchCacheEntry")
            .row(WRITER, NAMED, "incrementCacheEntry", "touchCacheEntry", "putCacheEntries", "deleteCacheEntries")
            .row(WRITER, NAMED, "renewFillLease", "returnFillLease", "editCacheEntry")
            .row(WRITER, NAMED, "purgeCache", "purgeCacheTag", "patchCache", "deleteCachePrefix")
            // The operation requires an operator unless the caller has created the cache.
            .row(WRITER, NAMED, "deleteCache")
            .row(OPERATOR, NAMED, "clearCache")
            .kind("session")
            .row(READER, OWNED, "getSession", "listSessions", "listSessionEvents")
            .row(WRITER, OWNED, "openSession", "keepSessionAlive", "endSession")
            .kind("event")
            .row(READER, LISTED, "listEvents")
            .kind("definition")
            .row(READER, LISTED, "exportDefinitions")
            .row(READER, IN_BODY, "planDefinitions")
            .kind("cluster")
            .row(READER, ALL, "getClusterHistory", "getClusterCapacity")
            .row(READER, NONE, "getCluster", "getClusterDiagnosis", "getPlacement")
            .row(OPERATOR, ALL, "removeNode", "verifyCluster", "setPlacement")
            .row(ADMIN, ALL, "getBackup", "getClusterLoad")
            .kind("key")
            .row(READER, NONE, "getCaller")
            .row(ADMIN, ALL, "createKey", "listKeys", "revokeKey")
            .all();

    private OperationAccess() {}

    static RequiredAccess of(String operation) {
        var requiredAccess = TABLE.get(operation);
        return requiredAccess == null ? new RequiredAccess(operation, ADMIN, "operation", ALL) : requiredAccess;
    }

    static Map<String, RequiredAccess> all() {
        return TABLE;
    }

    /** Builds the table row by row. */
    private static final class Table {

        private final Map<String, RequiredAccess> rows = new LinkedHashMap<>();
        private String kind = "";

        private Table kind(String next) {
            kind = next;
            return this;
        }

        private Table row(AccessRole role, RequiredAccess.Extent extent, String... operations) {
            for (var operation : operations) {
                if (rows.put(operation, new RequiredAccess(operation, role, kind, extent)) != null) {
                    throw new IllegalStateException(operation + " is listed twice in the access table");
                }
            }
            return this;
        }

        private Map<String, RequiredAccess> all() {
            return Collections.unmodifiableMap(rows);
        }
    }
}
