package io.holdfast.queue.catalog;

import io.holdfast.core.CatalogMachine;
import io.holdfast.core.FeatureBound;
import io.holdfast.core.Since;
import io.holdfast.queue.QueueName;
import io.holdfast.queue.QueueSettings;
import org.jspecify.annotations.Nullable;

/**
 * A queue in the catalog: its settings and their version.
 *
 * @param birth the version at which the queue was created, which distinguishes it from an earlier queue of the same
 *     name
 * @param version the version at which its settings last changed
 */
public record QueueDefinition(
        QueueName queue,
        QueueSettings settings,
        long birth,
        long version,
        @Since(FeatureBound.RECLAMATION) @Nullable String creator)
        implements CatalogMachine.Definition {}
