package io.holdfast.web;

import io.holdfast.core.Access;
import io.holdfast.core.AccessRole;
import jakarta.servlet.http.HttpServletRequest;
import org.apache.commons.codec.digest.DigestUtils;
import org.springframework.http.HttpHeaders;
import org.springframework.web.context.request.RequestAttributes;
import org.springframework.web.context.request.RequestContextHolder;

/**
 * The authenticated caller of a request, and its permissions.
 *
 * @param principal the name of the caller; empty if authentication is off
 * @param keyId the id of its API key, or an equivalent for other credentials; empty if there is none
 * @param address the client's address, as seen by the node that the client connected to
 */
public record Caller(String principal, String keyId, Access access, String address) {

    /** The caller of every request if authentication is off. */
    public static final Caller ANYBODY = new Caller("", "", Access.ALL, "");

    /** The request attribute with the resources that the body names, for the audit log. */
    public static final String OBJECTS = Caller.class.getName() + ".objects";

    /** The prefix of {@link #keyId} for callers with a JWT. */
    public static final String JWT = "jwt";

    private static final int SHOWN_MAX = 64;
    private static final String ATTRIBUTE = Caller.class.getName();

    /** Percent-encodes the separators of the audit log in a name. */
    public static String noted(String name) {
        return name.replace("%", "%25").replace(" ", "%20").replace(",", "%2C").replace("=", "%3D");
    }

    /** The caller of this request. */
    public static Caller of(HttpServletRequest request) {
        return request.getAttribute(ATTRIBUTE) instanceof Caller caller ? caller : ANYBODY;
    }

    /** The caller of the request that the current thread handles. */
    public static Caller current() {
        var request = RequestContextHolder.getRequestAttributes();
        return request != null
                        && request.getAttribute(ATTRIBUTE, RequestAttributes.SCOPE_REQUEST) instanceof Caller caller
                ? caller
                : ANYBODY;
    }

    /** Stores this caller on the request. */
    public void make(HttpServletRequest request) {
        request.setAttribute(ATTRIBUTE, this);
    }

    /**
     * Identifies the principal's interchangeable credentials: one API key, or all JWTs with the same permissions, because
     * clients renew those routinely.
     */
    public String credentialScope() {
        if (!keyId.startsWith(JWT)) {
            return keyId;
        }
        var permissions = access.roleName()
                + access.ruleTexts().stream().map(Caller::noted).sorted().toList();
        return DigestUtils.sha256Hex(permissions);
    }

    public Caller at(String from) {
        return new Caller(principal, keyId, access, from);
    }

    /**
     * Whether this caller may use a resource owned by the given principal. Any caller may use a resource without an
     * owner.
     */
    public boolean owns(String owner) {
        return principal.isEmpty() || owner.isEmpty() || owner.equals(principal);
    }

    /** Rejects the request unless the caller has this role for the resource of this name; an empty name means all of them. */
    public void require(AccessRole needed, String kind, String name) {
        if (!access.allows(needed, kind, name)) {
            throw new ProblemException(missingRole(needed, kind, name));
        }
    }

    /** The problem of a caller that lacks this role for the resource. */
    public Problem missingRole(AccessRole needed, String kind, String name) {
        var detail = name.isEmpty()
                ? "this reads or changes every " + kind + ", for which " + principal + " is not " + needed.word()
                        + "; if the operation accepts a \"prefix\", pass one that its rules allow"
                : principal + " may not act as " + needed.word() + " on the " + kind + " " + shown(name)
                        + "; its key has neither the role nor a rule that allows it";
        return forbidden(needed, detail);
    }

    /**
     * The problem for a missing role. It names the role as the required scope only if the key does not have that role
     * for any resource.
     */
    private Problem forbidden(AccessRole needed, String detail) {
        var problem = Problem.of(ProblemType.FORBIDDEN, detail);
        return access.allows(needed)
                ? problem
                : problem.header(HttpHeaders.WWW_AUTHENTICATE, BearerChallenge.insufficientScope(detail, needed));
    }

    /** Rejects the request unless the caller has this role for at least some resources. */
    public void require(AccessRole needed) {
        if (!access.allows(needed)) {
            throw new ProblemException(
                    forbidden(needed, principal + " may not act as " + needed.word() + "; its key has another role"));
        }
    }

    private static String shown(String name) {
        return name.length() <= SHOWN_MAX ? name : name.substring(0, SHOWN_MAX) + "...";
    }

    /** The rejection of an action that has no named resource. */
    public ProblemException forbidden(String what) {
        return new ProblemException(Problem.of(ProblemType.FORBIDDEN, principal + " may not " + what));
    }

    /** Rejects the request unless the caller owns the session. */
    public void requireOwn(String owner, String what) {
        if (!owns(owner)) {
            throw new ProblemException(notYours(what));
        }
    }

    public static Problem notYours(String what) {
        return Problem.of(ProblemType.FORBIDDEN, what + " belongs to another principal; use one of your own");
    }
}
