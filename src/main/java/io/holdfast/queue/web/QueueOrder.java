package io.holdfast.queue.web;

import io.holdfast.queue.QueueName;
import io.holdfast.queue.catalog.QueueDefinition;
import io.holdfast.web.Page;
import io.holdfast.web.ProblemException;
import io.holdfast.web.RequestInput;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The order of a list of queues, and its cursors.
 *
 * @param sort the value of the query parameter
 * @param statistic null if queues are sorted by name or topic
 */
record QueueOrder(String sort, @Nullable QueueStatistic statistic) {

    private static final String NAME = "name";
    private static final String TOPIC = "topic";

    /** No name contains it. */
    private static final String SEPARATOR = "\n";

    private static final Pattern CURSOR = Pattern.compile("([^\n]+)\n(\\d{1,18})\n([^\n]*)\n([^\n]+)");

    /** The place of a queue in the order, which uses either the number or the text. The name breaks ties. */
    record Position(long number, String text, String name) {}

    static QueueOrder parse(@Nullable String given) {
        var sort = given == null || given.isEmpty() ? NAME : given;
        var key = sort.startsWith("-") ? sort.substring(1) : sort;
        if (key.equals(NAME) || key.equals(TOPIC)) {
            return new QueueOrder(sort, null);
        }
        for (var candidate : QueueStatistic.values()) {
            if (candidate.field().equals(key)) {
                return new QueueOrder(sort, candidate);
            }
        }
        var fields = Arrays.stream(QueueStatistic.values()).map(QueueStatistic::field);
        throw ProblemException.badRequest("\"sort\" must be one of name, topic, "
                + fields.collect(Collectors.joining(", ")) + ", with a leading - for descending order, not "
                + RequestInput.quoted(sort));
    }

    Position position(QueueDefinition queue, long value) {
        var name = queue.queue().value();
        if (statistic != null) {
            return new Position(value, "", name);
        }
        return new Position(
                0, sort.endsWith(TOPIC) ? Objects.toString(queue.settings().topic(), "") : name, name);
    }

    Comparator<Position> comparator() {
        var ascending = Comparator.comparingLong(Position::number).thenComparing(Position::text);
        return (sort.startsWith("-") ? ascending.reversed() : ascending).thenComparing(Position::name);
    }

    /** In the default order, the cursor is that of all lists by name. */
    @Nullable
    String cursorAfter(Position last) {
        return Page.cursorAfter(
                sort.equals(NAME)
                        ? last.name()
                        : String.join(SEPARATOR, sort, Long.toString(last.number()), last.text(), last.name()));
    }

    /** Returns the position after which the page starts; null for the first page. */
    @Nullable
    Position before(@Nullable String cursor) {
        var row = Page.rowBefore(cursor);
        if (row == null) {
            return null;
        }
        if (sort.equals(NAME) && !row.contains(SEPARATOR)) {
            var name = RequestInput.name(QueueName::new, row).value();
            return new Position(0, name, name);
        }
        var parts = CURSOR.matcher(row);
        if (sort.equals(NAME) || !parts.matches() || !parts.group(1).equals(sort)) {
            throw ProblemException.badRequest(
                    "the cursor belongs to another order; repeat the \"sort\" of the first page, or leave the cursor out");
        }
        return new Position(Long.parseLong(parts.group(2)), parts.group(3), parts.group(4));
    }

    /** Moves the position of a cursor along with its queue if the order is by age, since all ages grow between pages. */
    Position advance(Position before, Stream<Position> current) {
        if (statistic == null || !statistic.isAge() || before.number() == 0) {
            return before;
        }
        return current.filter(now -> now.name().equals(before.name()) && now.number() > before.number())
                .findAny()
                .orElse(before);
    }
}
