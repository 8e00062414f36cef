package io.holdfast.sample;

/** The message body: an amount that a customer owes. */
record Invoice(long customer, long cents) {}
