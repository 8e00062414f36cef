package io.holdfast.client;

import java.time.Duration;

/** A process that holds a lock, is paused until its session expires, and then tries to use the lock. */
final class PausedHolder {

    private PausedHolder() {}

    /** Prints its observations, and waits for a line on standard input before it continues. */
    public static void main(String[] nodes) throws Exception {
        var builder = Holdfast.builder().nodes(nodes).sessionTtl(Duration.ofSeconds(2));
        try (var holdfast = builder.build()) {
            var lock = holdfast.locks().lock("paused");
            lock.lock();
            var guard = lock.guard();
            System.out.println("token " + lock.token());
            System.in.read();
            System.out.println("held " + lock.isHeld());
            try {
                holdfast.queue("written").guardedBy(guard).send(Content.text("late"));
                System.out.println("written");
            } catch (HoldfastException e) {
                System.out.println("refused " + e.code());
            }
            try {
                lock.unlock();
                System.out.println("unlocked");
            } catch (GrantLostException e) {
                System.out.println("lost");
            }
        }
    }
}
