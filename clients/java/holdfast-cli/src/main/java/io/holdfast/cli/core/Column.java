package io.holdfast.cli.core;

/**
 * A heading and the path of its value, written {@code HEADING=path} or {@code HEADING:format=path}. The formats are
 * {@code time} and {@code limit} for milliseconds, where a limit of 0 means none, {@code millis}, {@code size},
 * {@code flag} and {@code short}.
 */
record Column(String heading, String format, String path) {

    private static final int SHORT_MAX = 48;

    static Column parse(String text) {
        var sides = text.split("=", 2);
        var label = sides[0].split(":", 2);
        return new Column(label[0], label.length > 1 ? label[1] : "", sides.length > 1 ? sides[1] : "");
    }

    String cell(Document item) {
        var text = item.text(path);
        if (text.isEmpty()) {
            return "";
        }
        return switch (format) {
            case "" -> text;
            case "time" -> Formats.duration(item.number(path));
            case "limit" -> item.number(path) == 0 ? "" : Formats.duration(item.number(path));
            case "millis" -> text + "ms";
            case "size" -> Formats.size(item.number(path));
            case "flag" -> item.isTrue(path) ? "yes" : "no";
            case "short" ->
                Table.width(text) <= SHORT_MAX
                        ? text
                        : text.substring(0, text.offsetByCodePoints(0, SHORT_MAX - 3)) + "...";
            default -> throw new IllegalStateException("unknown format " + format);
        };
    }
}
