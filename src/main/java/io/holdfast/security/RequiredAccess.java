package io.holdfast.security;

import io.holdfast.core.AccessRole;

/**
 * The access that an operation requires of its caller.
 *
 * @param kind the type of resource, as in access rules
 * @param extent which resources of this type it concerns
 */
record RequiredAccess(String operation, AccessRole role, String kind, Extent extent) {

    /** Where a request names the resources that its caller must have access to. */
    enum Extent {
        /** The resource is named in the path. */
        NAMED,
        /** The parameter {@code prefix} selects all resources whose names begin with it. */
        LISTED,
        /** The resources are named in the body, which the operation reads and checks itself. */
        IN_BODY,
        /** No name is checked: the resource belongs to a session, and the session to a principal. */
        OWNED,
        /** The operation concerns all resources of the type. */
        ALL,
        /** The operation concerns no resource that has an owner. */
        NONE
    }
}
