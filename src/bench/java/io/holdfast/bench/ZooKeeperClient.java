package io.holdfast.bench;

import java.io.IOException;
import java.util.List;

/**
 * Acquires and releases a lock with ZooKeeper's documented recipe, or reads and writes the children of a znode.
 *
 * <p>Implements the protocol directly, so that its overhead matches that of the HTTP client, and the threads of the
 * client library do not distort the comparison. Every request keeps the session alive.
 */
final class ZooKeeperClient implements LockClient {

    private static final int CREATE = 1;
    private static final int DELETE = 2;
    private static final int GET_DATA = 4;
    private static final int SET_DATA = 5;
    private static final int GET_CHILDREN = 8;
    private static final int SYNC = 9;
    private static final int CLOSE_SESSION = -11;
    private static final int PERSISTENT = 0;
    private static final int EPHEMERAL_SEQUENTIAL = 3;
    private static final int NODE_EXISTS = -110;
    private static final int ALL_PERMISSIONS = 31;
    private static final int ANY_VERSION = -1;
    private static final int PASSWORD_LENGTH = 16;
    private static final int TIMEOUT_MILLIS = 15_000;
    private static final String ROOT = "/bench";
    private static final byte[] NO_BYTES = {};

    private final String lock;
    private final int ttlSeconds;
    private final FramedConnection connection;
    private long session;
    private byte[] password = {};
    private int exchange;
    private String node = "";

    ZooKeeperClient(Endpoint endpoint, String lock, int ttlSeconds) {
        this.lock = ROOT + "/" + lock;
        this.ttlSeconds = ttlSeconds;
        this.connection = new FramedConnection(endpoint, TIMEOUT_MILLIS);
    }

    @Override
    public void open() throws IOException {
        session = 0;
        password = new byte[PASSWORD_LENGTH];
        connect();
        ensureExists(ROOT, NO_BYTES);
        ensureExists(lock, NO_BYTES);
    }

    /** Opens a session, or resumes the existing one. */
    private void connect() throws IOException {
        connection.open();
        Frame hello = connection.begin();
        hello.putInt(0).putLong(0).putInt(ttlSeconds * 1_000).putLong(session);
        hello.putBytes(password).putBoolean(false);
        Frame welcome = connection.exchange();
        welcome.takeInt();
        if (welcome.takeInt() <= 0) {
            throw new IOException("ZooKeeper opened no session");
        }
        session = welcome.takeLong();
        password = welcome.takeBytes();
    }

    @Override
    public void acquire() throws IOException {
        create(lock + "/lock-", NO_BYTES, EPHEMERAL_SEQUENTIAL);
        node = succeeded("create", call()).takeText();
        begin(GET_CHILDREN).putText(lock).putBoolean(false);
        List<String> children = succeeded("getChildren", call()).takeTexts();
        String own = node.substring(lock.length() + 1);
        // the names differ only in the counter at their end
        if (children.stream().min(String::compareTo).filter(own::equals).isEmpty()) {
            throw new IOException("not granted: " + own + " is not the lowest of " + children);
        }
    }

    @Override
    public void release() throws IOException {
        begin(DELETE).putText(node).putInt(ANY_VERSION);
        succeeded("delete", call());
    }

    @Override
    public void keepAlive() {
        // no keepalive is needed, because a closed-loop client sends requests continuously
    }

    /**
     * Ends the session even if its connection has failed; otherwise its znode would hold the lock until the session
     * expires.
     */
    @Override
    public void close() {
        try {
            if (session != 0) {
                if (!connection.isOpen()) {
                    connect();
                }
                begin(CLOSE_SESSION);
                call();
            }
        } catch (IOException e) {
            // the session will expire
        }
        session = 0;
        connection.close();
    }

    void add(String child, byte[] value) throws IOException {
        ensureExists(lock + "/" + child, value);
    }

    void write(String child, byte[] value) throws IOException {
        begin(SET_DATA).putText(lock + "/" + child).putBytes(value).putInt(ANY_VERSION);
        succeeded("setData", call());
    }

    /** Reads the latest value: pipelines a sync and the read, which the server processes in order. */
    byte[] read(String child) throws IOException {
        String path = lock + "/" + child;
        begin(SYNC).putText(path);
        connection.defer();
        begin(GET_DATA).putText(path).putBoolean(false);
        succeeded("sync", answerTo(exchange - 1, connection.exchange()));
        return succeeded("getData", answerTo(exchange, connection.next())).takeBytes();
    }

    private void ensureExists(String path, byte[] value) throws IOException {
        create(path, value, PERSISTENT);
        Frame answer = call();
        int error = answer.takeInt();
        if (error != 0 && error != NODE_EXISTS) {
            throw new IOException("ZooKeeper refused to create " + path + ": error " + error);
        }
    }

    private void create(String path, byte[] value, int mode) {
        Frame frame = begin(CREATE).putText(path).putBytes(value);
        frame.putInt(1).putInt(ALL_PERMISSIONS).putText("world").putText("anyone");
        frame.putInt(mode);
    }

    private Frame begin(int operation) {
        exchange++;
        return connection.begin().putInt(exchange).putInt(operation);
    }

    /** Sends the frame, and reads the header of the response up to the error code. */
    private Frame call() throws IOException {
        return answerTo(exchange, connection.exchange());
    }

    private static Frame answerTo(int exchange, Frame answer) throws IOException {
        int answered = answer.takeInt();
        if (answered != exchange) {
            throw new IOException("expected the response to request " + exchange + ", but got " + answered);
        }
        answer.takeLong();
        return answer;
    }

    private static Frame succeeded(String operation, Frame answer) throws IOException {
        int error = answer.takeInt();
        if (error != 0) {
            throw new IOException(operation + ": ZooKeeper's error " + error);
        }
        return answer;
    }
}
