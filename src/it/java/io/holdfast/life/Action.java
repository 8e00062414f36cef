package io.holdfast.life;

import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** An operator action or a fault. Its text is the name and the arguments, separated by colons: {@code add:n4:edge}. */
record Action(Kind kind, List<String> arguments) {

    /** Each kind has the syntax of its arguments as a regular expression. */
    enum Kind {
        /** {@code set:NAME:VALUE} sets {@code holdfast.NAME} for later starts. */
        SET(":[a-z.-]+:\\w+"),
        /** Founds a cluster of that many nodes, with this build or the latest release. */
        FOUND(":[1-5](:release)?"),
        /** Adds a node in that role. */
        ADD(":n\\d+:(auto|data|edge)"),
        /** Removes the node from the cluster. */
        REMOVE(":n\\d+"),
        /** Restarts the node with this build. */
        UPGRADE(":n\\d+"),
        /** Stops the node with SIGTERM, and starts it. */
        RESTART(":n\\d+"),
        /** Sends SIGKILL. */
        KILL(":n\\d+"),
        /** Sends SIGSTOP. */
        PAUSE(":n\\d+"),
        /** Kills all nodes of the zone. */
        LOSE_ZONE(":[abc]"),
        /** Restarts the node with an empty disk. */
        REPLACE_DISK(":n\\d+"),
        /** Saves a copy of the node's disk. */
        COPY_DISK(":n\\d+"),
        /** Restarts the node with the saved copy of its disk. */
        ROLL_BACK(":n\\d+"),
        /** Restarts the node with a changed entry in its Nth group, counted from 0. */
        ALTER_LOG(":n\\d+:[0-2]"),
        /** Restarts the node nine hours ahead, until it leads a data group or 20 s pass. */
        SKEW_CLOCK(":n\\d+"),
        /** Kills the node, and writes until one of its data groups has purged its log. */
        MISS_LOG(":n\\d+"),
        /** Restarts the node at another peer address. */
        MOVE(":n\\d+"),
        /** Replaces the node with a namesake of another cluster. */
        REUSE_ADDRESS(":n\\d+"),
        /** Occupies all HTTP connections of the leader until another node leads. */
        BLOCK_HTTP(""),
        /** Blocks the peer connections that the second node opens to the first. */
        BLOCK_IN(":n\\d+:n\\d+:(drop|reject)"),
        /** Blocks the peer connections that the first node opens to the second. */
        BLOCK_OUT(":n\\d+:n\\d+:(drop|reject)"),
        /** Starts a second node of that name at other addresses, with an empty disk. */
        NAMESAKE(":n\\d+"),
        /** Starts a second node of that name at other addresses, with the saved copy of its disk. */
        START_COPY(":n\\d+"),
        /** Makes the node's fault permanent: {@code heal} does not end it. */
        ABANDON(":n\\d+"),
        /** Kills all nodes and starts these. Groups with a majority must serve within 15 s. */
        KEEP_ONLY("(:n\\d+)+"),
        /** Kills as many nodes as {@code survives} allows, chosen by that seed. Every group must serve. */
        USE_TOLERANCE(":\\d{1,4}"),
        /** Replaces the API key. */
        ROTATE_KEY(""),
        /** Replaces the JWT and its signing key. */
        ROTATE_TOKEN(""),
        /** Replaces the certificates of all nodes. */
        ROTATE_CERTIFICATES(""),
        /** Makes the issuer stop responding. */
        STOP_ISSUER(""),
        /** Makes Redis lose its data. */
        STOP_REDIS(""),
        /** Saves and verifies a backup. */
        BACK_UP(""),
        /** Stops the applications, and restores the backup to a new cluster of that many nodes. */
        RESTORE(":[1-5]"),
        /** Ends the node's fault, and applies the remedies of the findings. */
        REPAIR(":n\\d+"),
        /** Ends all faults, and applies the remedies of the findings. */
        HEAL(""),
        /** Lets the applications work only between actions. */
        IDLE(""),
        /** Lets the applications work continuously. */
        BUSY(""),
        /** Waits until the node logs that its replica differs, or that it awaits other nodes before it votes. */
        AWAIT_REFUSAL(":n\\d+"),
        /** Waits for that many seconds. */
        WAIT(":\\d{1,4}");

        private final String syntax;

        Kind(String syntax) {
            this.syntax = syntax;
        }

        Action of(Object... arguments) {
            return new Action(this, Stream.of(arguments).map(Object::toString).toList());
        }

        boolean blocksLink() {
            return this == BLOCK_IN || this == BLOCK_OUT;
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /** Parses a list that {@link #format} has written. */
    static List<Action> parse(String list) {
        return Stream.of(list.split(",")).map(Action::parseOne).toList();
    }

    static String format(List<Action> actions) {
        return actions.stream().map(Action::toString).collect(Collectors.joining(","));
    }

    private static Action parseOne(String text) {
        return Stream.of(Kind.values())
                .filter(kind -> text.matches(kind + kind.syntax))
                .map(kind -> kind.of(Stream.of(text.split(":")).skip(1).toArray()))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("'" + text + "' is not an action; see Action.Kind"));
    }

    /** The first argument, which is usually a node; empty if there is none. */
    String target() {
        return arguments.isEmpty() ? "" : arguments.getFirst();
    }

    /** The last argument, as a number. */
    int number() {
        return Integer.parseInt(arguments.getLast());
    }

    @Override
    public String toString() {
        return kind + (arguments.isEmpty() ? "" : ":" + String.join(":", arguments));
    }
}
