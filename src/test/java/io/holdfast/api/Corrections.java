package io.holdfast.api;

import static java.util.stream.Collectors.joining;

import io.holdfast.testing.Yaml;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Responses of a released version that have since been fixed, from {@code releases/corrections.yaml}. */
record Corrections(List<Correction> all) {

    static final Corrections NONE = new Corrections(List.of());

    /** Marks an expectation that is dropped without a replacement. */
    static final String NOTHING = "nothing";

    private static final Path FILE = Path.of("src", "test", "resources", "releases", "corrections.yaml");

    /** The old and the new expectation for one part of a response. */
    record Correction(String request, String before, String now, String reason) {}

    static Corrections read() throws IOException {
        return new Corrections(Yaml.parse(Files.readString(FILE)).stream()
                .flatMap(document -> document.items().stream())
                .map(item -> new Correction(
                        item.key("request").text(),
                        item.key("old").text(),
                        item.key("new").text(),
                        item.key("reason").text()))
                .toList());
    }

    /** The corrections for the requests of one file. */
    List<Correction> under(String file) {
        return all.stream()
                .filter(correction -> correction.request().startsWith(file + ": "))
                .toList();
    }

    /** The current expectations for a request. */
    String apply(String request, String expectation) {
        return all.stream()
                .filter(correction -> correction.request().equals(request)
                        && correction.before().equals(expectation))
                .map(Correction::now)
                .findFirst()
                .orElse(expectation);
    }

    HttpExample apply(String request, HttpExample example) {
        return new HttpExample(
                example.title(),
                example.name(),
                example.after(),
                example.line(),
                example.method(),
                example.url(),
                example.headers(),
                example.body(),
                example.followsRedirects(),
                example.expectations().stream()
                        .flatMap(expectation -> apply(request, expectation).stream())
                        .toList());
    }

    private Optional<Expectation> apply(String request, Expectation expectation) {
        var text = text(expectation);
        var today = apply(request, text);
        if (today.equals(text)) {
            return Optional.of(expectation);
        }
        return today.equals(NOTHING)
                ? Optional.empty()
                : Optional.of(Expectation.parse(expectation.line(), "?? " + today));
    }

    private static String text(Expectation expectation) {
        return Stream.of(expectation.subject(), expectation.path(), expectation.predicate(), expectation.value())
                .filter(part -> !part.isEmpty())
                .collect(joining(" "));
    }
}
