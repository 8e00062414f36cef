package io.holdfast.harness;

import java.net.URI;
import java.util.List;

/** Blocks the connections that one node opens to another, at its peer port and its HTTP port. Clients reach all nodes. */
public interface Firewall extends AutoCloseable {

    /** What happens to blocked connections, both existing and new ones. */
    enum Policy {
        DROP,
        REJECT
    }

    /** The address at which clients reach the node. */
    URI url(String node);

    /** Starts a node of the cluster behind this firewall. */
    void start(String node);

    void block(List<Link> links, Policy policy);

    void unblockAll();

    @Override
    void close();
}
