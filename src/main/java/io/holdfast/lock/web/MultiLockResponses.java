package io.holdfast.lock.web;

import io.holdfast.lock.Grant;
import io.holdfast.lock.LockMode;
import io.holdfast.lock.LockTicketView;
import io.swagger.v3.oas.annotations.media.Schema;
import java.util.ArrayList;
import java.util.List;

/** JSON responses of requests for several locks. */
final class MultiLockResponses {

    private MultiLockResponses() {}

    /** One of several locks that an owner holds. */
    @Schema(name = "GrantedLock")
    record GrantView(String lock, LockMode mode, String token) {

        /** The holds in their current state: one of them may have been converted since the grant. */
        static List<GrantView> of(LockTicketView ticket) {
            var views = new ArrayList<GrantView>();
            for (int i = 0; i < ticket.holds().size(); i++) {
                var hold = ticket.holds().get(i);
                views.add(of(new Grant(ticket.grants().get(i).lock(), hold.mode(), hold.token())));
            }
            return views;
        }

        static GrantView of(Grant grant) {
            return new GrantView(
                    grant.lock().value(), grant.mode(), grant.token().toString());
        }
    }

    /** Several holds after a release. */
    @Schema(name = "ReleasedLocks")
    record ReleasedAllView(
            @Schema(allowableValues = {"RELEASED", "HELD"}) String state, int holdCount) {

        static ReleasedAllView of(int holdCount) {
            return new ReleasedAllView(holdCount == 0 ? "RELEASED" : "HELD", holdCount);
        }
    }

    /** Holds whose leases were extended. */
    @Schema(name = "ExtendedLocks")
    record ExtendedAllView(@Schema(allowableValues = "HELD") String state, long leaseMillis) {}
}
