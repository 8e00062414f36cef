package io.holdfast.web.history;

/**
 * A resource that has a history.
 *
 * @param birth distinguishes it from a deleted resource of the same name
 */
public record HistorySubject(String kind, String name, long birth) {

    String id() {
        return kind + '/' + birth + '/' + name;
    }

    /** Whether the id is that of a whole kind rather than of one resource. */
    static boolean isTotal(String id) {
        return id.indexOf('/') < 0;
    }
}
