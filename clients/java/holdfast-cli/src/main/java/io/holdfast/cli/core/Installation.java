package io.holdfast.cli.core;

import java.io.IOException;
import java.util.List;

/** What differs between the installed program, which has these defaults, and the launcher in a checkout. */
public interface Installation {

    Installation STANDALONE = new Installation() {};

    /** Returns the program's name in messages. */
    default String name() {
        return "holdfast";
    }

    /** Returns further commands. They take precedence over those with the same name. */
    default List<CommandArea> areas() {
        return List.of();
    }

    /** Returns a text for the end of the general help. */
    default String help() {
        return "";
    }

    /** Returns the shell with the installation's own variables. It is called before any command runs. */
    default Shell prepare(Shell shell, Output output) throws IOException {
        return shell;
    }

    default boolean usesCurrentContext() {
        return true;
    }

    /** Returns the nodes to use if no option, variable or context names any. */
    default List<String> defaultNodes(Shell shell) throws IOException {
        return List.of("http://127.0.0.1:8080");
    }
}
