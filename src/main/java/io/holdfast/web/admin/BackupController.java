package io.holdfast.web.admin;

import io.holdfast.cluster.ClusterBackup;
import io.holdfast.cluster.WallClock;
import io.holdfast.web.Api;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.tags.Tag;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/** Streams a backup of the whole cluster. */
@RestController
@RequestMapping(Api.V1)
@Tag(name = "Cluster")
class BackupController {

    private static final Logger LOG = LoggerFactory.getLogger(BackupController.class);
    private static final String TAR = "application/x-tar";

    private final ClusterBackup clusterBackup;
    private final BackupInventory inventory;
    private final WallClock wallClock;

    BackupController(ClusterBackup clusterBackup, BackupInventory inventory, WallClock wallClock) {
        this.inventory = inventory;
        this.clusterBackup = clusterBackup;
        this.wallClock = wallClock;
    }

    @GetMapping("/backup")
    @Operation(operationId = "getBackup", summary = "Back up the whole cluster", description = """
            Returns a tar archive with the state of all groups: locks, semaphores, elections, groups, queues with their \
            messages, caches with their entries, settings, and the hashes of API keys. Everything that was \
            acknowledged before the request is included; writes continue during the backup. A new cluster can be restored \
            from it with `holdfast.restore`. Requires the `admin` role if authentication is enabled.""")
    void backup(
            @Parameter(hidden = true) HttpServletRequest request,
            @Parameter(hidden = true) HttpServletResponse response)
            throws IOException {
        try (var archive = clusterBackup.take(wallClock)) {
            response.setContentType(TAR);
            write(archive, request, response);
        }
    }

    private void write(ClusterBackup.Archive archive, HttpServletRequest request, HttpServletResponse response)
            throws IOException {
        try {
            archive.writeTo(response.getOutputStream(), inventory.take());
        } catch (IOException | RuntimeException e) {
            if (!response.isCommitted()) {
                response.resetBuffer();
                throw e;
            }
            LOG.warn("a backup was aborted: {}", e.toString());
            request.setAttribute(Api.ABORT_CAUSE, e);
        }
    }
}
