package io.holdfast.cli.core;

import java.util.List;

/**
 * A section of the help, with the classes of its commands. A command is a public method with picocli's {@code @Command},
 * whose name may have two words, and which returns nothing or the exit code. Its class has a public constructor with an
 * {@link Invocation}.
 *
 * @param words the first words of the commands, so that a start examines only the classes of one area
 */
public record CommandArea(String title, List<String> words, List<Class<?>> families) {

    /** @param words separated by spaces */
    public static CommandArea of(String title, String words, Class<?>... families) {
        return new CommandArea(title, List.of(words.split(" ")), List.of(families));
    }
}
