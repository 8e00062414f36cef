package io.holdfast.client;

/** A task that ends when its thread is interrupted. */
@FunctionalInterface
interface InterruptibleTask {

    void run() throws InterruptedException;
}
