package io.holdfast.raft.transport;

/**
 * Where a node listens for other nodes.
 *
 * @param host a name or an IP address, without brackets
 */
public record PeerAddress(String host, int port) {

    /**
     * Parses HOST:PORT. The URI parser is not used because it rejects underscores, which are common in container
     * names.
     *
     * @throws IllegalArgumentException if there is no host or no valid port
     */
    public static PeerAddress parse(String address) {
        int colon = address.lastIndexOf(':');
        int port = colon <= 0 ? -1 : Integer.parseInt(address, colon + 1, address.length(), 10);
        if (port < 1 || port > 65_535) {
            throw new IllegalArgumentException("no port in " + address);
        }
        return new PeerAddress(address.substring(0, colon).replace("[", "").replace("]", ""), port);
    }
}
