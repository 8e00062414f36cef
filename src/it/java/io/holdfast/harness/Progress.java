package io.holdfast.harness;

/** Reports the progress of a long test. {@code prove} shows these lines on the terminal. */
public final class Progress {

    private Progress() {}

    public static void report(String progress) {
        // printf writes in pieces, between which Surefire's stream admits the lines of other threads.
        System.out.println("PROGRESS %tT %s".formatted(System.currentTimeMillis(), progress));
    }
}
