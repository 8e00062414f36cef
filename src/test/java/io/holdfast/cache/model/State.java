package io.holdfast.cache.model;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongPredicate;

/**
 * A state of the model: an array of small integers, and the messages in flight. The constants are offsets into the
 * array's global, per-node and per-home sections.
 */
final class State {

    static final int PUTS_MAX = 3;
    /** The maximum sequence number. Content changes and no-op purges each consume one. */
    static final int SEQUENCE_MAX = 7;

    static final int HOMES = 2;
    /** A wildcard that matches any grant issued by an earlier home. */
    static final int ALL = 15;

    // global state: the committed data and the history of the run

    /** The term of the last elected leader. */
    static final int TERM = 0;
    /** The version of the committed content. */
    static final int VERSION = 1;
    /** The applied writes, one bit each. */
    static final int APPLIED = 2;
    /** How much of each budget has been used. */
    private static final int USED = 3;

    private static final int WRITER = USED + ModelBounds.Budget.values().length;
    /** The version that each write created. */
    static final int PUT_VERSION = WRITER + PUTS_MAX;
    /** The session in which each write was sent. */
    static final int PUT_SESSION = PUT_VERSION + PUTS_MAX;
    /** Proposed writes whose lock was released early; used only if {@link Rule#LOCKED_UNTIL_APPLIED} is disabled. */
    static final int ORPHANS = PUT_SESSION + PUTS_MAX;

    /** The last committed sequence number. Purges advance it even if they do not affect the entry. */
    static final int SEQUENCE = ORPHANS + PUTS_MAX;
    /** The sequence number of the last purge. */
    static final int FLOOR = SEQUENCE + 1;
    /** The properties of each version: {@link #TAGGED}, {@link #ABSENT}. */
    static final int CONTENT = FLOOR + 1;
    /** The expiry time of each version, in cluster time. */
    static final int DEADLINE = CONTENT + SEQUENCE_MAX + 1;
    /** Real time. */
    static final int NOW = DEADLINE + SEQUENCE_MAX + 1;
    /** Cluster time: the timestamp of the last log entry. */
    static final int STAMP = NOW + 1;
    /** The version, plus one, that was prematurely reported as missing; zero if there is none. */
    static final int TOLD_GONE = STAMP + 1;
    /** Whether the committed version still has to be written back. */
    static final int DIRTY = TOLD_GONE + 1;
    /** The version in the store; {@link #NOTHING} if it has none. */
    static final int STORED = DIRTY + 1;
    /** The store accepts new entries only above this version. */
    static final int HORIZON = STORED + 1;
    /** The properties of each write: {@link #TAGGED}, {@link #ABSENT}. */
    static final int PUT_CONTENT = HORIZON + 1;
    /** When each write was sent. */
    static final int PUT_SENT = PUT_CONTENT + PUTS_MAX;
    /** For each write, the sequence number at which its fill lease was granted, plus one; zero without a lease. */
    static final int PUT_BASIS = PUT_SENT + PUTS_MAX;

    /** Whether the first term's home voted in the election of the second term. */
    static final int HOME_VOTED = PUT_BASIS + PUTS_MAX;

    private static final int WHOLE = HOME_VOTED + 1;

    // per-node state

    /** The node's copy: none, shared, exclusive or modified. */
    static final int LINE = 0;

    static final int LINE_VERSION = 1;
    static final int LINE_GRANT = 2;
    static final int LINE_TERM = 3;
    /** The read in flight; zero if there is none. */
    static final int GET = 4;

    static final int GET_INVALIDATED = 5;
    /** The committed version when the read began; the read must not return an older one. */
    static final int GET_START = 6;
    /** The committed version, plus one, when a second read joined; zero if none did. */
    static final int JOIN_START = 7;
    /** The writes in flight, one bit each. */
    static final int PUTS = 8;

    static final int PUTS_INVALIDATED = 9;
    /** How often the node has reopened a session. */
    static final int SESSION = 10;
    /** Whether the node's current session exists in the replicated state. */
    static final int LIVE = 11;
    /** Whether the node's lease is valid. */
    static final int LEASE = 12;
    /** Whether the expiry of the node's lease has been proposed. */
    static final int EXPIRING = 13;
    /** The last term that the node knows. */
    static final int HEARD = 14;

    /** The expiry time of the node's copy plus one; zero if the copy never expires. */
    static final int LINE_UNTIL = 15;
    /** When the node sent its read. */
    static final int GET_SENT = 16;
    /** The fill lease of the node; zero if it has none. */
    static final int TOKEN = 17;

    static final int TOKEN_BASIS = 18;

    /** The node's current Raft term. */
    static final int MEMBER_TERM = 19;
    /** Whether the node has lost its disk since the election, and votes under a new identity. */
    static final int ANEW = 20;

    private static final int NODE = 21;

    // per-home state

    /** The number of the last grant to each node; zero if none, {@link #ALL} if an earlier home may have issued one. */
    static final int GRANTS = 0;
    /** The last number assigned to a grant. */
    static final int GRANTED = 3;

    static final int PHASE = 4;
    /** The number of the current round of invalidations. */
    static final int ROUND = 5;
    /** The nodes that have not yet acknowledged the current round, one bit each. */
    static final int PENDING = 6;
    /** The queued writes, in log order. */
    static final int QUEUE = 7;
    /** The version that the home has applied. */
    static final int VIEW = QUEUE + PUTS_MAX;
    /** The number of a deposed home's proposals that were committed, but that it has not yet applied. */
    static final int SURVIVED = VIEW + 1;

    /** The phase of the purge: idle, invalidating copies, or proposed. */
    static final int TAG_PHASE = SURVIVED + 1;

    static final int TAG_PENDING = TAG_PHASE + 1;
    /** The purge in flight. */
    static final int TAG_ROUND = TAG_PENDING + 1;
    /** The current time on this home's clock. */
    static final int CLOCK = TAG_ROUND + 1;
    /** The home's outstanding fill lease; zero if there is none. */
    static final int LAST_TOKEN = CLOCK + 1;
    /** The last sequence number that the home has applied. */
    static final int APPLIED_SEQUENCE = LAST_TOKEN + 1;

    /** The pending refresh request of each node, encoded as the read id plus 16 times the session number. */
    static final int REFRESHES = APPLIED_SEQUENCE + 1;

    private static final int HOME = REFRESHES + 3;

    static final int TAGGED = 1;
    static final int ABSENT = 2;
    static final int NOTHING = 15;
    static final int TIME_TO_LIVE = 2;

    static final int INVALID = 0;
    static final int SHARED = 1;
    static final int EXCLUSIVE = 2;
    static final int MODIFIED = 3;

    static final int IDLE = 0;
    /** Copies are being invalidated. */
    static final int CALLING = 1;
    /** The change has been proposed but not yet applied. */
    static final int PROPOSED = 2;

    private static final long[] NO_MESSAGES = {};

    private final int nodes;
    private final byte[] cells;
    private long[] messages;

    /** Whether the version has the given property: {@link #TAGGED} or {@link #ABSENT}. */
    boolean is(int version, int what) {
        return (cells[CONTENT + version] & what) != 0;
    }

    private State(int nodes, byte[] cells, long[] messages) {
        this.nodes = nodes;
        this.cells = cells;
        this.messages = messages;
    }

    /** Returns the initial state, in which the first home is the leader, and every node has a session but no copy. */
    static State first(ModelBounds bounds) {
        int nodes = bounds.nodes();
        var state = new State(nodes, new byte[WHOLE + HOMES * HOME + nodes * NODE], NO_MESSAGES);
        boolean absent = bounds.has(ModelBounds.Budget.TOKENS);
        state.set(CONTENT, absent ? ABSENT : bounds.has(ModelBounds.Budget.PURGES) ? TAGGED : 0);
        state.set(DEADLINE, TIME_TO_LIVE);
        state.set(STORED, absent ? NOTHING : 0);
        state.set(TERM, 1);
        for (int n = 0; n < nodes; n++) {
            state.node(n, LIVE, 1);
            state.node(n, LEASE, 1);
            state.node(n, HEARD, 1);
            state.node(n, MEMBER_TERM, 1);
        }
        return state;
    }

    State copy() {
        return new State(nodes, cells.clone(), messages);
    }

    int nodes() {
        return nodes;
    }

    int get(int place) {
        return cells[place];
    }

    void set(int place, int value) {
        cells[place] = (byte) value;
    }

    int used(ModelBounds.Budget budget) {
        return cells[USED + budget.ordinal()];
    }

    /** Consumes one unit of the budget, and returns the total consumed so far. */
    int use(ModelBounds.Budget budget) {
        return ++cells[USED + budget.ordinal()];
    }

    int writer(int put) {
        return cells[WRITER + put - 1];
    }

    void writer(int put, int node) {
        cells[WRITER + put - 1] = (byte) node;
    }

    int node(int node, int place) {
        return cells[WHOLE + HOMES * HOME + node * NODE + place];
    }

    void node(int node, int place, int value) {
        cells[WHOLE + HOMES * HOME + node * NODE + place] = (byte) value;
    }

    int home(int term, int place) {
        return cells[WHOLE + (term - 1) * HOME + place];
    }

    void home(int term, int place, int value) {
        cells[WHOLE + (term - 1) * HOME + place] = (byte) value;
    }

    int queue(int term) {
        int length = 0;
        while (length < PUTS_MAX && home(term, QUEUE + length) != 0) {
            length++;
        }
        return length;
    }

    boolean isQueued(int term, int put) {
        for (int i = 0; i < PUTS_MAX; i++) {
            if (home(term, QUEUE + i) == put) {
                return true;
            }
        }
        return false;
    }

    void enqueue(int term, int put) {
        home(term, QUEUE + queue(term), put);
    }

    int dequeue(int term) {
        int first = home(term, QUEUE);
        for (int i = 0; i + 1 < PUTS_MAX; i++) {
            home(term, QUEUE + i, home(term, QUEUE + i + 1));
        }
        home(term, QUEUE + PUTS_MAX - 1, 0);
        return first;
    }

    int messages() {
        return messages.length;
    }

    long message(int index) {
        return messages[index];
    }

    void send(long message) {
        messages = Arrays.copyOf(messages, messages.length + 1);
        messages[messages.length - 1] = message;
    }

    void consume(int index) {
        var rest = Arrays.copyOf(messages, messages.length - 1);
        if (index < rest.length) {
            rest[index] = messages[messages.length - 1];
        }
        messages = rest;
    }

    /** Removes messages that can no longer have an effect, so that otherwise identical states become equal. */
    void forget(LongPredicate dead) {
        for (int i = messages.length - 1; i >= 0; i--) {
            if (dead.test(messages[i])) {
                consume(i);
            }
        }
    }

    /** A fingerprint that is equal for states that differ only in the names of nodes or the order of messages. */
    long fingerprint(int[][] namings) {
        long least = Long.MAX_VALUE;
        for (var names : namings) {
            least = Math.min(least, fingerprint(names));
        }
        return least;
    }

    private long fingerprint(int[] names) {
        var named = new byte[cells.length];
        System.arraycopy(cells, 0, named, 0, WHOLE + HOMES * HOME);
        for (int put = 0; put < PUTS_MAX; put++) {
            if (put < used(ModelBounds.Budget.PUTS)) {
                named[WRITER + put] = (byte) names[cells[WRITER + put]];
            }
        }
        for (int term = 1; term <= HOMES; term++) {
            int home = WHOLE + (term - 1) * HOME;
            int pending = 0;
            int tagPending = 0;
            for (int n = 0; n < nodes; n++) {
                named[home + GRANTS + names[n]] = cells[home + GRANTS + n];
                named[home + REFRESHES + names[n]] = cells[home + REFRESHES + n];
                pending |= ((cells[home + PENDING] >> n) & 1) << names[n];
                tagPending |= ((cells[home + TAG_PENDING] >> n) & 1) << names[n];
            }
            named[home + PENDING] = (byte) pending;
            named[home + TAG_PENDING] = (byte) tagPending;
        }
        int first = WHOLE + HOMES * HOME;
        for (int n = 0; n < nodes; n++) {
            System.arraycopy(cells, first + n * NODE, named, first + names[n] * NODE, NODE);
        }
        long hash = Fingerprints.of(named);
        for (long message : messages) {
            hash += Fingerprints.mix(Message.rename(message, names));
        }
        return Fingerprints.mix(hash);
    }

    @Override
    public String toString() {
        var text = new StringBuilder();
        text.append("term %d version %d%s%s applied %s sequence %d floor %d now %d stamp %d store %d%s horizon %d%n"
                .formatted(
                        get(TERM),
                        get(VERSION),
                        is(get(VERSION), TAGGED) ? " tagged" : "",
                        is(get(VERSION), ABSENT) ? " absent" : "",
                        bits(get(APPLIED)),
                        get(SEQUENCE),
                        get(FLOOR),
                        get(NOW),
                        get(STAMP),
                        get(STORED),
                        get(DIRTY) != 0 ? " behind" : "",
                        get(HORIZON)));
        for (int n = 0; n < nodes; n++) {
            text.append(
                    "  node %d: %s v%d g%d.%d get=%d%s start=%d join=%d puts=%s invalidated=%s session=%d%s%s%s until=%d token=%d term=%d%s%n"
                            .formatted(
                                    n,
                                    "ISEM".charAt(node(n, LINE)),
                                    node(n, LINE_VERSION),
                                    node(n, LINE_TERM),
                                    node(n, LINE_GRANT),
                                    node(n, GET),
                                    node(n, GET_INVALIDATED) != 0 ? "!" : "",
                                    node(n, GET_START),
                                    node(n, JOIN_START) - 1,
                                    bits(node(n, PUTS)),
                                    bits(node(n, PUTS_INVALIDATED)),
                                    node(n, SESSION),
                                    node(n, LIVE) != 0 ? "" : " expired",
                                    node(n, LEASE) != 0 ? "" : " lapsed",
                                    node(n, EXPIRING) != 0 ? " expiring" : "",
                                    node(n, LINE_UNTIL) - 1,
                                    node(n, TOKEN),
                                    node(n, MEMBER_TERM),
                                    node(n, ANEW) != 0 ? " anew" : ""));
        }
        for (int term = 1; term <= get(TERM); term++) {
            text.append(
                    "  home %d: phase=%d grants=%d,%d,%d round=%d pending=%s queue=%d,%d,%d view=%d survived=%d tag=%d,%s clock=%d token=%d%n"
                            .formatted(
                                    term,
                                    home(term, PHASE),
                                    home(term, GRANTS),
                                    home(term, GRANTS + 1),
                                    home(term, GRANTS + 2),
                                    home(term, ROUND),
                                    bits(home(term, PENDING)),
                                    home(term, QUEUE),
                                    home(term, QUEUE + 1),
                                    home(term, QUEUE + 2),
                                    home(term, VIEW),
                                    home(term, SURVIVED),
                                    home(term, TAG_PHASE),
                                    bits(home(term, TAG_PENDING)),
                                    home(term, CLOCK),
                                    home(term, LAST_TOKEN)));
        }
        Arrays.stream(messages)
                .sorted()
                .forEach(message ->
                        text.append("  ").append(Message.toString(message)).append('\n'));
        return text.toString();
    }

    private static List<Integer> bits(int mask) {
        var bits = new ArrayList<Integer>();
        for (int i = 0; i < Integer.SIZE; i++) {
            if (((mask >> i) & 1) != 0) {
                bits.add(i);
            }
        }
        return bits;
    }
}
