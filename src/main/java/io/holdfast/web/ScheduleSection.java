package io.holdfast.web;

import java.util.Map;
import java.util.function.Function;

/** The schedules of a definitions file. Their names are local to a queue, so each queue has its own kind. */
public interface ScheduleSection {

    /** The queues with this prefix that have schedules and that the current caller may write to, in order. */
    Map<String, DefinitionKind<?>> existing(String prefix);

    /**
     * Returns the kind for the name of any queue, on behalf of the current caller.
     *
     * @param changedQueues the settings of the queues that the same file creates or changes
     */
    Function<String, DefinitionKind<?>> planned(Map<String, Map<String, Object>> changedQueues);
}
