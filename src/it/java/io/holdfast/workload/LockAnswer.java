package io.holdfast.workload;

import io.holdfast.linearizability.LockOutput;

/** The result of a lock request, as the client sees it. */
public sealed interface LockAnswer {

    record Granted(String session, long token, int holdCount) implements LockAnswer {}

    /** The request is queued; the client must poll the ticket. */
    record Waiting(String session, String ticket) implements LockAnswer {}

    record Held() implements LockAnswer {}

    record TimedOut() implements LockAnswer {}

    /** The wait was aborted to break a deadlock. */
    record Deadlocked() implements LockAnswer {}

    /** The grant was not claimed in time, and passed to the next waiter. */
    record Unclaimed() implements LockAnswer {}

    record Released(int holdCount) implements LockAnswer {}

    record Lost() implements LockAnswer {}

    record Seen(LockOutput.Seen seen) implements LockAnswer {}

    /** Any other rejection that the API defines. */
    record Refused(int status, String code) implements LockAnswer {}

    record Unavailable(String why) implements LockAnswer {}

    record Unknown(String why) implements LockAnswer {}
}
