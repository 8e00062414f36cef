package io.holdfast.client;

import java.util.Arrays;
import java.util.concurrent.CountDownLatch;

/** A process in which each thread holds one lock of a ring and then requests the next. */
final class RingMember {

    private RingMember() {}

    /** Prints one line when all locks are held, and then the outcome for each thread. */
    public static void main(String[] arguments) throws Exception {
        int ring = Integer.parseInt(arguments[0]);
        int first = Integer.parseInt(arguments[1]);
        int threads = Integer.parseInt(arguments[2]);
        var nodes = Arrays.copyOfRange(arguments, 3, arguments.length);
        try (var holdfast = Holdfast.connect(nodes)) {
            var held = new CountDownLatch(threads);
            var go = new CountDownLatch(1);
            var done = new CountDownLatch(threads);
            for (int number = first; number < first + threads; number++) {
                var mine = holdfast.locks().lock("ring/" + number);
                var next = holdfast.locks().lock("ring/" + (number + 1) % ring);
                new Thread(() -> {
                            mine.lock();
                            held.countDown();
                            Waits.await(go);
                            try {
                                next.lock();
                                next.unlock();
                                System.out.println("acquired");
                            } catch (DeadlockException e) {
                                System.out.println("deadlock of " + e.cycle().size());
                            }
                            mine.unlock();
                            done.countDown();
                        })
                        .start();
            }
            held.await();
            System.out.println("held");
            System.in.read();
            go.countDown();
            done.await();
        }
    }
}
