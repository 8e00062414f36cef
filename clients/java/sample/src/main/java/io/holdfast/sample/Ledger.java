package io.holdfast.sample;

import io.holdfast.sample.Customers.Customer;
import java.util.HashMap;
import java.util.Map;
import org.springframework.stereotype.Component;

/** Simulates a database that rejects stale fencing tokens and ignores duplicate messages. */
@Component
class Ledger {

    private final Map<String, String> entries = new HashMap<>();
    private final Map<Long, Long> tokens = new HashMap<>();

    synchronized void book(String id, Customer customer, long cents, long token) {
        if (token < tokens.merge(customer.id(), token, Math::max)) {
            throw new IllegalStateException("the lock of this account was lost");
        }
        entries.putIfAbsent(id, customer.name() + " owes " + cents + " cents");
    }

    /** Returns the entries by message ID. */
    synchronized Map<String, String> entries() {
        return Map.copyOf(entries);
    }
}
