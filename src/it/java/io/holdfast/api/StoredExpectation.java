package io.holdfast.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toMap;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.commons.codec.digest.DigestUtils;

/**
 * A row of the file {@code expected.tsv} in an archive of data: a request, and what its response must show of the data.
 *
 * @param headers the request's headers, separated by semicolons
 * @param conditions text that the body must contain, or with a prefix: {@code !} text that it must not contain, {@code
 *     header:} text of a header, {@code sha256:} the digest of the body, {@code greater:} a bound for its token
 */
record StoredExpectation(
        String title, String method, String path, String headers, String body, int status, List<String> conditions) {

    private static final String NONE = "-";
    private static final Duration TIMEOUT = Duration.ofSeconds(40);
    private static final Pattern TOKEN = Pattern.compile("\"token\":\"(\\d+)\"");

    /** Parses the rows, and replaces the cells that {@code corrections.tsv} lists. */
    static List<StoredExpectation> parse(String rows) throws IOException {
        var corrections = Files.readAllLines(ReleasedVersion.FOLDER.resolve("corrections.tsv")).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .map(line -> List.of(line.split("\t")))
                .collect(toMap(cells -> cells.subList(0, 2), cells -> cells.get(2)));
        return rows.lines()
                .map(row -> row.split("\t"))
                .map(row -> Stream.of(row)
                        .map(cell -> corrections.getOrDefault(List.of(row[0], cell), cell))
                        .toList())
                .map(cells -> new StoredExpectation(
                        cells.get(0),
                        cells.get(1),
                        cells.get(2),
                        cells.get(3),
                        cells.get(4),
                        Integer.parseInt(cells.get(5)),
                        cells.subList(6, cells.size())))
                .toList();
    }

    /** Whether the request can be sent to every node. A poll that waits for a ticket claims its grant. */
    boolean isRepeatable() {
        return method.equals("GET") && !path.matches(".*/tickets/.*wait=20s");
    }

    HttpRequest request(int port) {
        var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/api/v1" + path))
                .timeout(TIMEOUT)
                .method(method, body.equals(NONE) ? BodyPublishers.noBody() : BodyPublishers.ofString(body));
        return (headers.equals(NONE) ? request : request.headers(headers.split("[;:] "))).build();
    }

    /** Returns the status and the conditions that the response does not have. */
    List<String> unmetBy(int responseStatus, HttpHeaders responseHeaders, byte[] content) {
        var unmet = new ArrayList<String>();
        if (responseStatus != status) {
            unmet.add("status " + status);
        }
        conditions.stream()
                .filter(condition -> !holds(condition, responseHeaders, content))
                .forEach(unmet::add);
        return unmet;
    }

    private static boolean holds(String condition, HttpHeaders headers, byte[] content) {
        var text = new String(content, UTF_8);
        var operand = condition.substring(condition.indexOf(':') + 1);
        return switch (condition.substring(0, condition.indexOf(':') + 1)) {
            case "header:" -> lines(headers).contains(operand.toLowerCase(Locale.ROOT));
            case "sha256:" -> DigestUtils.sha256Hex(content).equals(operand);
            case "greater:" ->
                TOKEN.matcher(text)
                        .results()
                        .anyMatch(token -> Long.parseLong(token.group(1)) > Long.parseLong(operand));
            default -> condition.startsWith("!") ? !text.contains(condition.substring(1)) : text.contains(condition);
        };
    }

    private static String lines(HttpHeaders headers) {
        return headers.map().entrySet().stream()
                .map(header -> header.getKey() + ": " + String.join(", ", header.getValue()))
                .collect(joining("\n"))
                .toLowerCase(Locale.ROOT);
    }
}
