package io.holdfast.cache.coherence;

import io.holdfast.testing.SeededRandom;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;

/** Sequences of requests, in which each key is a number. */
final class Traces {

    private Traces() {}

    /** Reads a file with one key per line. */
    static int[] read(Path trace) {
        var numbers = new LinkedHashMap<String, Integer>();
        try (var lines = Files.lines(trace)) {
            return lines.map(String::strip)
                    .filter(line -> !line.isEmpty())
                    .mapToInt(key -> numbers.computeIfAbsent(key, _ -> numbers.size()))
                    .toArray();
        } catch (IOException e) {
            throw new IllegalArgumentException("no trace at " + trace, e);
        }
    }

    /** Zipf-distributed with exponent 0.99. */
    static int[] drawn(SeededRandom seededRandom) {
        long[] upTo = new long[10_000];
        long sum = 0;
        for (int rank = 0; rank < upTo.length; rank++) {
            sum += Math.round(1e12 * Math.pow(rank + 1.0, -0.99));
            upTo[rank] = sum;
        }
        int[] requests = new int[100_000];
        for (int at = 0; at < requests.length; at++) {
            int found = Arrays.binarySearch(upTo, seededRandom.between(1, sum));
            requests[at] = found < 0 ? -found - 1 : found;
        }
        return requests;
    }
}
