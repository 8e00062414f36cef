package io.holdfast.cli.core;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Rows that are printed in aligned columns. */
public final class Table {

    /** A longer cell shifts only its own row. */
    private static final int ALIGNED_MAX = 64;

    private final List<Column> columns;
    private final List<List<String>> rows = new ArrayList<>();

    /** @param columns plain headings, or {@linkplain Column headings with paths}; none for a table without headings */
    public Table(String... columns) {
        this.columns = Stream.of(columns).map(Column::parse).toList();
        if (columns.length > 0) {
            rows.add(this.columns.stream().map(Column::heading).toList());
        }
    }

    /** Prints a list of a response under a title, unless it is empty. */
    public static void printSection(Output output, String title, List<Document> items, String... columns) {
        if (!items.isEmpty()) {
            var table = new Table(columns);
            items.forEach(table::add);
            output.say("\n" + title + ":");
            table.print(output);
        }
    }

    /** Adds a row with the values at the paths of the columns. */
    public Table add(Document item) {
        return add(columns.stream().map(column -> column.cell(item)).toList());
    }

    public Table add(String... cells) {
        return add(List.of(cells));
    }

    public Table add(List<String> cells) {
        rows.add(cells);
        return this;
    }

    /** Adds a row with the heading and the value of each of these {@linkplain Column fields} that is not empty. */
    public Table addFields(Document item, String... fields) {
        for (var field : fields) {
            var column = Column.parse(field);
            var cell = column.cell(item);
            if (!cell.isEmpty()) {
                add(column.heading(), cell);
            }
        }
        return this;
    }

    public void print(Output output) {
        var widths = new int[rows.stream().mapToInt(List::size).max().orElse(0)];
        for (var row : rows) {
            for (int i = 0; i < row.size(); i++) {
                int width = width(row.get(i));
                widths[i] = width > ALIGNED_MAX ? widths[i] : Math.max(widths[i], width);
            }
        }
        for (var row : rows) {
            var line = new StringBuilder();
            for (int i = 0; i < row.size(); i++) {
                line.append(row.get(i)).repeat(' ', Math.max(0, widths[i] - width(row.get(i))) + 2);
            }
            output.say(line.toString().stripTrailing());
        }
    }

    static int width(String cell) {
        return cell.codePointCount(0, cell.length());
    }
}
