package io.holdfast.web;

import io.swagger.v3.oas.annotations.Parameter;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Query parameters of operations that list resources by name: prefix and page. */
public record ListQuery(
        @Parameter(description = "Only names that start with this prefix") @Nullable
        String prefix,

        @Parameter(description = "Maximum number of rows per page: 1 to 500, by default 100") @Nullable
        Integer limit,

        @Parameter(description = "The `cursor` of the previous page") @Nullable
        String cursor) {

    private static final int WITH_STATS_MAX = 50;

    /** The prefix of the names; empty for all names. */
    public String start() {
        return RequestInput.prefix(prefix);
    }

    /** The name after which the page starts; null for the first page. */
    public <T> @Nullable T after(Function<String, T> name) {
        var row = Page.rowBefore(cursor);
        return row == null ? null : RequestInput.name(name, row);
    }

    /** The page size. Memory for the page is reserved. */
    public int rows() {
        return Page.reserve(RequestInput.limit(limit));
    }

    /** The page size for lists with statistics, which is lower because each row costs more. */
    public int rowsWithStats() {
        int rows = limit == null ? WITH_STATS_MAX : RequestInput.limit(limit);
        if (rows > WITH_STATS_MAX) {
            throw ProblemException.badRequest("with \"stats\", \"limit\" must be between 1 and " + WITH_STATS_MAX
                    + ", not " + rows + "; pass the cursor to get the next page");
        }
        return Page.reserve(rows);
    }
}
