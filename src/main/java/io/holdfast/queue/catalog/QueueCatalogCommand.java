package io.holdfast.queue.catalog;

import io.holdfast.core.Bounds;
import io.holdfast.core.Command;
import io.holdfast.core.FeatureBound;
import io.holdfast.core.Quota;
import io.holdfast.core.SessionId;
import io.holdfast.core.Since;
import io.holdfast.queue.QueueName;
import io.holdfast.queue.QueueSettings;
import org.jspecify.annotations.Nullable;

/** The commands of the queue catalog, replicated by the coordination group. */
public sealed interface QueueCatalogCommand extends Command {

    QueueName queue();

    /**
     * Creates the queue or replaces its settings. If it has these settings already, nothing changes, not even its
     * version.
     *
     * @param ifVersion the version that the queue must have, or {@link #NO_VERSION}, or {@link #ANY_VERSION}
     */
    record Define(
            QueueName queue,
            QueueSettings settings,
            long ifVersion,
            @Since(FeatureBound.RECLAMATION) @Nullable Quota quota)
            implements QueueCatalogCommand {

        public Define(QueueName queue, QueueSettings settings, long ifVersion) {
            this(queue, settings, ifVersion, null);
        }

        public Define {
            Bounds.check("ifVersion", ifVersion, ANY_VERSION, Long.MAX_VALUE);
        }

        @Override
        public boolean needsRoom() {
            return true;
        }

        @Override
        public @Nullable SessionId session() {
            return settings.session();
        }
    }

    /**
     * Replaces the settings of an existing queue. Unlike {@link Define}, it does not act on behalf of the session of a
     * temporary queue, which may belong to another principal.
     */
    record Amend(QueueName queue, QueueSettings settings, long ifVersion) implements QueueCatalogCommand, FeatureBound {

        public Amend {
            Bounds.check("ifVersion", ifVersion, ANY_VERSION, Long.MAX_VALUE);
        }

        @Override
        public int featureLevel() {
            return ISOLATION;
        }
    }

    /**
     * Deletes the queue from the catalog. The leaders of its shards drop the messages when they learn of it.
     *
     * @param ifVersion the version that the queue must have, or {@link #ANY_VERSION}
     */
    record Delete(QueueName queue, long ifVersion) implements QueueCatalogCommand {

        public Delete {
            Bounds.check("ifVersion", ifVersion, ANY_VERSION, Long.MAX_VALUE);
        }
    }
}
