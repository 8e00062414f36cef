package io.holdfast.cluster;

import java.util.Map;

/** The port for following the events of a data group, whether or not this node has a replica of it. */
public interface GroupEventSource {

    /** Receives events on the thread that follows the group. */
    interface Listener {

        /** An event of the named resource, with its fields as the API shows them. */
        void event(String name, Map<String, Object> fields);

        /** Events before this call may have been missed. */
        void gap();
    }

    /**
     * Reports events until the thread is interrupted. While they are unavailable, reports gaps periodically.
     *
     * @param typePrefix selects the types of events
     */
    void follow(int group, String typePrefix, Listener listener);
}
