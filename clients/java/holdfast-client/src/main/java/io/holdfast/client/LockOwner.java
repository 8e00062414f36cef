package io.holdfast.client;

/**
 * The identity that holds and waits within a session. Reentrancy and deadlock detection apply per owner.
 *
 * @param isShared whether the application chose the name, and may hold a lock several times under it. Otherwise a
 *     release drops all reentries, because one may have been granted whose response was lost
 */
record LockOwner(String name, boolean isShared) {}
