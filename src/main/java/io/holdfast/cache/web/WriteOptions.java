package io.holdfast.cache.web;

import io.holdfast.cache.FillLease;
import io.holdfast.cache.Freshness;
import io.holdfast.cache.catalog.CacheDefinition;
import io.holdfast.web.Precondition;
import io.holdfast.web.ProblemException;
import io.holdfast.web.RequestInput;
import io.holdfast.web.routing.DataGroupMutation;
import jakarta.servlet.http.HttpServletRequest;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;

/** Reads the options of a write from the request headers: lifetimes, tags, conditions and the fill lease. */
final class WriteOptions {

    static final String CACHE_TAG = "Cache-Tag";
    static final String FILL_LEASE = "Fill-Lease";

    /** A parameter of the lease, because earlier releases ignore those, but would apply a longer {@code ttl}. */
    private static final Pattern VALUE_TTL = Pattern.compile("; *value-ttl=([^; ]*)");

    private static final String ANY = "*";
    private static final int PERCENT = 100;

    private WriteOptions() {}

    /** The value of a header. It becomes part of the fingerprint that is stored with the idempotency key. */
    private static @Nullable String header(DataGroupMutation mutation, String name) {
        var value = header(mutation.request(), name);
        if (value != null) {
            mutation.addToFingerprint(name + ':' + value);
        }
        return value;
    }

    /** All values of a header, joined (RFC 9110, 5.3). */
    private static @Nullable String header(HttpServletRequest request, String name) {
        return request.getHeader(name) == null ? null : String.join(", ", Collections.list(request.getHeaders(name)));
    }

    /**
     * @param negative whether it is for a negative entry
     * @param ttl the query parameter
     */
    static Freshness freshness(
            DataGroupMutation mutation, CacheDefinition cache, boolean negative, @Nullable String ttl) {
        var unused = header(mutation, HttpHeaders.CACHE_CONTROL);
        unused = header(mutation, HttpHeaders.EXPIRES);
        var said = EntryLifetime.of(mutation.request(), ttl, mutation.clock());
        var lease = header(mutation.request(), FILL_LEASE);
        if (negative && lease != null && said.freshMillis() == null) {
            said = new EntryLifetime(absenceMillis(cache, lease), said.staleMillis(), said.errorMillis());
        }
        return freshness(cache, negative, said);
    }

    /** A load that finds nothing is not cached for longer than its value would have been. Zero means no expiry. */
    private static long absenceMillis(CacheDefinition cache, String lease) {
        var parameter = VALUE_TTL.matcher(lease);
        var said = EntryLifetime.window("value-ttl", parameter.find() ? parameter.group(1) : null);
        long value = said == null ? cache.settings().windows().freshMillis() : said;
        long negative = cache.settings().negativeMillis();
        return value == 0 ? negative : Math.min(value, negative);
    }

    /** Values that the request omits are taken from the settings of the cache. */
    static Freshness freshness(CacheDefinition cache, boolean negative, EntryLifetime said) {
        var otherwise = cache.settings().windows();
        long usual = negative ? cache.settings().negativeMillis() : otherwise.freshMillis();
        long fresh = said.freshMillis() == null ? usual : said.freshMillis();
        long jittered = jittered(fresh, cache.settings().jitterPercent());
        return RequestInput.valid(() -> new Freshness(
                jittered,
                said.staleMillis() == null ? negative ? 0 : otherwise.staleMillis() : said.staleMillis(),
                said.errorMillis() == null ? negative ? 0 : otherwise.errorMillis() : said.errorMillis()));
    }

    /** The jitter is generated here, because state machines must be deterministic. */
    private static long jittered(long fresh, int percent) {
        long most = fresh / PERCENT * percent + fresh % PERCENT * percent / PERCENT;
        return most <= 0 ? fresh : fresh - ThreadLocalRandom.current().nextLong(most + 1);
    }

    static List<String> tags(DataGroupMutation mutation) {
        var header = header(mutation, CACHE_TAG);
        return header == null ? List.of() : EntryTags.ofHeader(header);
    }

    static long condition(DataGroupMutation mutation) {
        return Precondition.of(header(mutation, HttpHeaders.IF_MATCH), header(mutation, HttpHeaders.IF_NONE_MATCH));
    }

    static String etag(long version) {
        return "\"" + version + "\"";
    }

    static @Nullable FillLease fill(DataGroupMutation mutation) {
        var header = header(mutation, FILL_LEASE);
        return header == null ? null : fill(header);
    }

    private static FillLease fill(String header) {
        var token = header.indexOf(';') < 0 ? header : header.substring(0, header.indexOf(';'));
        var parts = token.strip().split("\\.");
        try {
            if (parts.length == 3) {
                return new FillLease(
                        Long.parseLong(parts[0], Character.MAX_RADIX),
                        Long.parseLong(parts[1], Character.MAX_RADIX),
                        Long.parseLong(parts[2], Character.MAX_RADIX));
            }
        } catch (NumberFormatException _) {
            // rejected below
        }
        throw ProblemException.badRequest(
                FILL_LEASE + " must be the lease returned by a cache miss, not " + RequestInput.quoted(header));
    }

    static String token(FillLease lease) {
        return Long.toString(lease.term(), Character.MAX_RADIX)
                + '.'
                + Long.toString(lease.number(), Character.MAX_RADIX)
                + '.'
                + Long.toString(lease.basis(), Character.MAX_RADIX);
    }

    /**
     * Whether the client already has this version. Missing quotation marks are accepted, because clients often lose
     * them.
     */
    static boolean matches(HttpServletRequest request, long version) {
        var header = header(request, HttpHeaders.IF_NONE_MATCH);
        if (header == null) {
            return false;
        }
        var number = Long.toString(version);
        return Arrays.stream(header.split(","))
                .map(String::strip)
                .map(tag -> tag.startsWith(Precondition.WEAK) ? tag.substring(Precondition.WEAK.length()) : tag)
                .anyMatch(tag -> tag.equals(ANY) || tag.replace("\"", "").equals(number));
    }
}
