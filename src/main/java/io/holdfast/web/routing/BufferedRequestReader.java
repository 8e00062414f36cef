package io.holdfast.web.routing;

import io.holdfast.core.Guard;
import io.holdfast.core.IdempotencyKey;
import io.holdfast.web.Api;
import io.holdfast.web.BufferedRequest;
import io.holdfast.web.Caller;
import io.holdfast.web.DefinitionKind;
import io.holdfast.web.HeaderText;
import io.holdfast.web.Problem;
import io.holdfast.web.ProblemException;
import io.holdfast.web.ProblemType;
import io.holdfast.web.RandomIds;
import io.holdfast.web.RequestInput;
import io.holdfast.web.RequestMemory;
import jakarta.servlet.http.HttpServletRequest;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;

/** Reads mutating requests into memory, within a size limit, and generates an idempotency key for those that have none. */
public final class BufferedRequestReader {

    private static final Pattern CONDITION = Pattern.compile("\\s*lock=(.*);\\s*token=([^;]*?)\\s*");

    private static final int PIECE_BYTES = 16 * 1_024;

    /** A body is in memory as it was received, in the command that is made of it, and in the entry for the log. */
    private static final int COPIES = 3;

    private static final String LOCK_BATCH_PATH = Api.V1 + "/locks/batch";

    /** Fits a full batch whose names and texts have the maximum length and are escaped. */
    private static final int LOCK_BATCH_BYTES_MAX = 2 << 20;

    private final int bodyMax;
    private final RandomIds randomIds;
    private final List<AnyNodeCollection> anyNodeCollections;

    public BufferedRequestReader(int bodyMax, RandomIds randomIds, List<AnyNodeCollection> anyNodeCollections) {
        this.bodyMax = bodyMax;
        this.randomIds = randomIds;
        this.anyNodeCollections = List.copyOf(anyNodeCollections);
    }

    /**
     * @param path decoded, as the controllers see it
     * @throws ProblemException if the body is too large, exceeds the memory that is free now, or has a content coding or range;
     *     or if the key is not valid
     */
    public BufferedRequest read(HttpServletRequest request, String path) throws IOException {
        checkForm(request);
        var given = request.getHeader(Api.IDEMPOTENCY_KEY);
        var principal = Caller.of(request).principal();
        var key = RequestInput.valid(
                () -> new IdempotencyKey(principal, given == null ? randomIds.idempotencyKey() : given));
        var guard = guard(request.getHeader(Api.IF_FENCE));
        for (var collection : anyNodeCollections) {
            if (collection.covers(path)) {
                return new BufferedRequest(
                        request, verified(request, body(request, collection.bodyMax(path, bodyMax))), key, guard, true);
            }
        }
        int limit = switch (path) {
            case DefinitionKind.PLAN_PATH -> DefinitionKind.FILE_BYTES_MAX;
            case LOCK_BATCH_PATH -> Math.max(bodyMax, LOCK_BATCH_BYTES_MAX);
            default -> bodyMax;
        };
        return new BufferedRequest(request, verified(request, body(request, limit)), key, guard);
    }

    /** Rejects content codings and ranges: they are not stored with the body, so readers would misinterpret it. */
    private static void checkForm(HttpServletRequest request) {
        var coding = request.getHeader(HttpHeaders.CONTENT_ENCODING);
        if (coding != null && !coding.strip().equalsIgnoreCase("identity")) {
            var problem = Problem.of(
                    ProblemType.UNSUPPORTED_MEDIA_TYPE,
                    "the body must be sent without Content-Encoding, not as " + RequestInput.quoted(coding));
            throw new ProblemException(problem.header(HttpHeaders.ACCEPT_ENCODING, "identity"));
        }
        if (request.getHeader(HttpHeaders.CONTENT_RANGE) != null) {
            throw ProblemException.badRequest(
                    "partial bodies are not supported; send the whole body without Content-Range");
        }
    }

    /** Rejects a forwarded request whose body is not the one that the forwarding node signed. */
    private static byte[] verified(HttpServletRequest request, byte[] body) {
        if (request.getAttribute(Api.CALLER) instanceof ForwardSignature.Opened signed && !signed.covers(body)) {
            throw new ProblemException(
                    Problem.of(ProblemType.UNAUTHENTICATED, "the body is not the one that was forwarded"));
        }
        return body;
    }

    private static @Nullable Guard guard(@Nullable String header) {
        if (header == null) {
            return null;
        }
        var condition = CONDITION.matcher(header);
        if (!condition.matches()) {
            throw ProblemException.badRequest(
                    Api.IF_FENCE + " must have the form lock=NAME;token=NUMBER, not " + RequestInput.quoted(header));
        }
        long token = RequestInput.number("token", condition.group(2));
        return RequestInput.name(lock -> new Guard(lock, token), HeaderText.name(Api.IF_FENCE, condition.group(1)));
    }

    private static byte[] body(HttpServletRequest request, int bodyMax) throws IOException {
        long announced = request.getContentLengthLong();
        if (announced > bodyMax) {
            throw tooLarge(bodyMax);
        }
        if (announced == 0) {
            return new byte[0];
        }
        byte[] body = read(
                request.getInputStream(), announced > 0 ? (int) announced : bodyMax + 1, RequestMemory.of(request));
        if (body.length > bodyMax) {
            throw tooLarge(bodyMax);
        }
        return body;
    }

    /** Reserves memory as the bytes arrive, so that a declared but unsent body cannot starve other requests. */
    private static byte[] read(InputStream from, int most, RequestMemory memory) throws IOException {
        if (most <= PIECE_BYTES) {
            memory.reserve((long) COPIES * most);
            return from.readNBytes(most);
        }
        var body = new ByteArrayOutputStream();
        int missing;
        do {
            int wanted = Math.min(PIECE_BYTES, most - body.size());
            memory.reserve((long) COPIES * wanted);
            var piece = from.readNBytes(wanted);
            body.write(piece);
            missing = wanted - piece.length;
            memory.release((long) COPIES * missing);
        } while (missing == 0 && body.size() < most);
        return body.toByteArray();
    }

    private static ProblemException tooLarge(int bodyMax) {
        return new ProblemException(Problem.of(
                        ProblemType.BODY_TOO_LARGE,
                        "the request body must have at most " + bodyMax + " bytes; reduce its size")
                .with("limitBytes", bodyMax));
    }
}
