package io.holdfast.life;

import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** An operator action or a fault. Its text is the name and the arguments, separated by colons: {@code add:n4:edge}. */
record Action(Kind kind, List<String> arguments) {

    /** The actions of docs/internals/cluster-histories.md, each with the syntax of its arguments. */
    enum Kind {
        SET(":[a-z.-]+:\\w+"),
        FOUND(":[1-5](:release)?"),
        ADD(":n\\d+:(auto|data|edge)"),
        REMOVE(":n\\d+"),
        UPGRADE(":n\\d+"),
        RESTART(":n\\d+"),
        KILL(":n\\d+"),
        PAUSE(":n\\d+"),
        LOSE_ZONE(":[abc]"),
        REPLACE_DISK(":n\\d+"),
        COPY_DISK(":n\\d+"),
        ROLL_BACK(":n\\d+"),
        ALTER_LOG(":n\\d+:[0-2]"),
        SKEW_CLOCK(":n\\d+"),
        MISS_LOG(":n\\d+"),
        MOVE(":n\\d+"),
        REUSE_ADDRESS(":n\\d+"),
        BLOCK_HTTP(""),
        BLOCK_IN(":n\\d+:n\\d+:(drop|reject)"),
        BLOCK_OUT(":n\\d+:n\\d+:(drop|reject)"),
        NAMESAKE(":n\\d+"),
        START_COPY(":n\\d+"),
        ABANDON(":n\\d+"),
        KEEP_ONLY("(:n\\d+)+"),
        USE_TOLERANCE(":\\d{1,4}"),
        ROTATE_KEY(""),
        ROTATE_TOKEN(""),
        ROTATE_CERTIFICATES(""),
        STOP_ISSUER(""),
        STOP_REDIS(""),
        BACK_UP(""),
        RESTORE(":[1-5]"),
        REPAIR(":n\\d+"),
        HEAL(""),
        IDLE(""),
        BUSY(""),
        AWAIT_REFUSAL(":n\\d+"),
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
                .orElseThrow(() -> new IllegalArgumentException(
                        "'" + text + "' is not an action; see docs/internals/cluster-histories.md"));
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
