package io.holdfast.database;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;

/** Has no version column, so only a lock prevents lost updates. */
@Entity
class Account {

    @Id
    long id;

    long cents;
}
