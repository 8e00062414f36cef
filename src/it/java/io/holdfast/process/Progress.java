package io.holdfast.process;

/** Reports the progress of a long test. {@code prove} shows these lines on the terminal. */
public final class Progress {

    private Progress() {}

    public static void report(String progress) {
        System.out.printf("PROGRESS %tT %s%n", System.currentTimeMillis(), progress);
    }
}
