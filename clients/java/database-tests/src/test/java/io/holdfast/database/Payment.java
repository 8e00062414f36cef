package io.holdfast.database;

import java.util.UUID;

record Payment(UUID id, long account, long cents) {

    static Payment ofOneCent(long account) {
        return new Payment(UUID.randomUUID(), account, 1);
    }
}
