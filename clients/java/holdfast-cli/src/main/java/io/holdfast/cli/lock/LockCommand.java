package io.holdfast.cli.lock;

import static io.holdfast.cli.core.CommandFailure.misused;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.cli.core.CommandFailure;
import io.holdfast.cli.core.Formats;
import io.holdfast.cli.core.Input;
import io.holdfast.cli.core.Invocation;
import io.holdfast.cli.core.Problem;
import io.holdfast.cli.core.Shell;
import io.holdfast.cli.process.Job;
import io.holdfast.client.DeadlockException;
import io.holdfast.client.GrantLostException;
import io.holdfast.client.Hold;
import io.holdfast.client.Holdfast;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.LockHeldException;
import io.holdfast.client.LockMode;
import io.holdfast.client.LockOptions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Runs a command under a lock. The client gives the lock up when its session has been unconfirmed for four fifths of the
 * time to live. The command then gets SIGTERM, and a tenth later SIGKILL, so it ends before the lock can pass on.
 */
public final class LockCommand {

    private static final Duration TTL_MIN = Duration.ofSeconds(10);
    private static final Duration TTL_MAX = Duration.ofHours(1);
    private static final int COMMENT_BYTES = 200;

    private final Invocation invocation;
    private final Shell shell;
    private @Nullable Job job;
    private int pendingSignal;

    public LockCommand(Invocation invocation) {
        this.invocation = invocation;
        shell = invocation.shell();
    }

    @Command(
            name = "lock",
            description = "hold a lock while a command runs; the command finds its fencing token in HOLDFAST_TOKEN",
            footer = {
                "",
                "Exits with the command's code; with 75 if the lock was not acquired, and 76 if it was lost.",
                "Example: holdfast lock nightly --wait 1h -- ./backup.sh"
            })
    public int lock(
            @Parameters(index = "0", paramLabel = "NAME") String name,
            @Option(
                            names = "--mode",
                            paramLabel = "S|U|X",
                            defaultValue = "X",
                            description = "shared (S), update (U) or exclusive (X, the default)")
                    LockMode mode,
            @Option(
                            names = "--ttl",
                            paramLabel = "30s",
                            defaultValue = "30s",
                            description = "how long the lock outlives a crash of this program; 10s to 1h")
                    String ttl,
            @Option(
                            names = "--wait",
                            paramLabel = "1m",
                            defaultValue = "0s",
                            description = "how long to wait for the lock; by default, not at all")
                    String wait,
            @Option(
                            names = "--min-hold",
                            paramLabel = "1m",
                            description = "keep others out for this long, even if the command ends earlier")
                    @Nullable
                    String minHold,
            @Option(names = "--owner", paramLabel = "NAME", description = "by default, USER@HOST") @Nullable
                    String owner,
            @Parameters(index = "1..*", paramLabel = "-- COMMAND") @Nullable List<String> operands)
            throws IOException, InterruptedException {
        var command = invocation.afterSeparator();
        if (operands == null || command.isEmpty()) {
            throw misused("lock: missing command; usage: " + invocation.self() + " lock NAME -- COMMAND");
        }
        if (!command.equals(operands)) {
            throw misused("lock: expected one name, then -- and the command");
        }
        var lifetime = Input.duration("lock: --ttl", ttl);
        if (lifetime.compareTo(TTL_MIN) < 0) {
            throw misused("lock: --ttl must be at least 10s, or a short pause would terminate the command");
        }
        if (lifetime.compareTo(TTL_MAX) > 0) {
            throw misused("lock: --ttl must be at most 1h; the lock is renewed for as long as the command runs");
        }
        var holder = owner == null ? Caller.name(shell) : owner;
        var timeout = Input.duration("lock: --wait", wait);
        var options = LockOptions.waiting(timeout).mode(mode).owner(holder).comment(comment(command));
        if (minHold != null) {
            options = options.minHold(Input.duration("lock: --min-hold", minHold));
        }
        var builder = invocation.connection().builder().sessionName(holder).sessionTtl(lifetime);
        var main = Thread.currentThread();
        shell.signals().onStop(signal -> onSignal(signal, main));
        try (var client = builder.build()) {
            return run(command, name, acquire(client, Input.name(name), options, timeout), lifetime.dividedBy(10));
        } catch (InterruptedException _) {
            return CommandFailure.SIGNALLED + pendingSignal;
        }
    }

    /** Returns the start of the command, for others who inspect the lock. */
    private static String comment(List<String> command) {
        var text = CharBuffer.wrap(Formats.printable(String.join(" ", command)));
        UTF_8.newEncoder().encode(text, ByteBuffer.allocate(COMMENT_BYTES), true);
        return text.flip().toString();
    }

    private Hold acquire(Holdfast client, String name, LockOptions options, Duration timeout)
            throws InterruptedException {
        try {
            return client.locks().acquire(name, options);
        } catch (LockHeldException | DeadlockException e) {
            // After waiting out a minimum hold, a cron job would run a second time.
            boolean isReleased =
                    e instanceof LockHeldException held && held.obstacle().holders() == 0;
            var advice = isReleased
                    ? ", because of a minimum hold or a lock-delay"
                    : timeout.isZero() ? "; add --wait 30s to wait for it" : "";
            throw new CommandFailure(CommandFailure.NOTHING, Formats.printable(e.getMessage() + advice));
        } catch (HoldfastException e) {
            throw Problem.of(e).report(invocation, name + " was not acquired");
        }
    }

    private synchronized void onSignal(int signal, Thread main) {
        if (job == null) {
            pendingSignal = signal;
            main.interrupt();
        } else {
            job.signal(signal);
        }
    }

    private int run(List<String> command, String name, Hold hold, Duration grace)
            throws IOException, InterruptedException {
        var environment = new HashMap<>(shell.environment());
        environment.put("HOLDFAST_LOCK", name);
        environment.put("HOLDFAST_TOKEN", Long.toString(hold.token()));
        environment.put("HOLDFAST_SESSION", hold.session());
        var loss = new CompletableFuture<String>();
        hold.onLost(lost -> loss.complete(lost.detail()));
        int exitCode;
        try (var started = start(command, shell.withEnvironment(environment), grace)) {
            CompletableFuture.anyOf(started.exitCode(), loss).join();
            if (!hold.isHeld()) {
                started.terminate(grace);
                throw lost(loss.join());
            }
            exitCode = started.exitCode().join();
        }
        try {
            hold.close();
        } catch (GrantLostException e) {
            throw lost(e.loss().detail());
        }
        return exitCode;
    }

    private static CommandFailure lost(String cause) {
        return new CommandFailure(
                CommandFailure.LOST, "the lock was lost while the command ran (" + cause + "); the command has ended");
    }

    private synchronized Job start(List<String> command, Shell surroundings, Duration grace)
            throws IOException, InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        job = Job.start(command, surroundings, grace);
        return job;
    }
}
