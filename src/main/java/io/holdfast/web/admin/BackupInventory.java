package io.holdfast.web.admin;

import io.holdfast.cluster.ClusterException;
import io.holdfast.web.InventorySource;
import io.holdfast.web.InventorySource.Row;
import io.holdfast.web.ProblemException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.stereotype.Component;

/** Summarizes the queues and caches for a backup, so that it can be inspected without restoring it. */
@Component
final class BackupInventory {

    record Section(int count, long items, long bytes, boolean complete, List<Row> largest) {}

    private static final Logger LOG = LoggerFactory.getLogger(BackupInventory.class);

    /** Keeps the description of a backup within its size limit. */
    private static final int ROWS_MAX = 25;

    private final List<InventorySource> sources;

    BackupInventory(List<InventorySource> sources) {
        this.sources = sources;
    }

    /** Omits what cannot be counted: the backup is valid without it. */
    Map<String, Section> take() {
        var sections = new TreeMap<String, Section>();
        for (var source : sources) {
            try {
                sections.put(source.section(), section(source.rows()));
            } catch (ClusterException | ProblemException e) {
                LOG.warn("the description of a backup omits the {}: {}", source.section(), e.getMessage());
            }
        }
        return sections;
    }

    private static Section section(List<Row> rows) {
        return new Section(
                rows.size(),
                rows.stream().mapToLong(Row::items).sum(),
                rows.stream().mapToLong(Row::bytes).sum(),
                rows.stream().allMatch(Row::complete),
                rows.stream()
                        .sorted(Comparator.comparingLong(Row::bytes).reversed())
                        .limit(ROWS_MAX)
                        .toList());
    }
}
