package io.holdfast.cli.core;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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

    /** Returns the API key for the default nodes, or an empty string. It is never sent to other nodes. */
    default String defaultKey() throws IOException {
        return "";
    }

    /** Returns the server's jar. In a package, it is beside the directory {@code bin} of this program. */
    default Path serverJar(Invocation invocation) throws IOException, InterruptedException {
        var given = invocation.shell().variable("HOLDFAST_JAR");
        if (!given.isEmpty()) {
            return invocation.shell().path(given);
        }
        var program = new File(System.getProperty("java.class.path")).getCanonicalFile();
        var packaged = program.toPath().resolveSibling("../holdfast.jar").normalize();
        if (!Files.isRegularFile(packaged)) {
            throw CommandFailure.failed("this command needs the server's jar: set HOLDFAST_JAR to its path");
        }
        return packaged;
    }
}
