package io.holdfast.cli.local;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.holdfast.cli.core.CommandFailure;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Lets only one process at a time change {@code .holdfast}. The operating system releases it if the holder dies. */
final class StateLock implements AutoCloseable {

    static final String FILE = "lock";

    /** The locked byte lies behind the holder's process id, because Windows refuses to read locked bytes. */
    private static final long LOCKED_POSITION = 1 << 10;

    private static final Duration RETRY_INTERVAL = Duration.ofMillis(200);

    private final FileChannel channel;

    private StateLock(FileChannel channel) {
        this.channel = channel;
    }

    /** @param onWait is called once with the process id of the holder, if there is one */
    static StateLock acquire(Path directory, Consumer<String> onWait) throws IOException, InterruptedException {
        var file = directory.resolve(FILE);
        boolean announced = false;
        while (true) {
            if (!Files.isWritable(Files.createDirectories(directory))) {
                throw CommandFailure.failed("cannot write to " + directory);
            }
            var identity = identity(file);
            var channel = FileChannel.open(file, CREATE, READ, WRITE);
            boolean locked = channel.tryLock(LOCKED_POSITION, 1, false) != null;
            // The previous holder may have deleted the file that this channel has opened.
            if (locked && identity != null && identity.equals(identity(file))) {
                var pid = Long.toString(ProcessHandle.current().pid());
                channel.truncate(0).write(ByteBuffer.wrap(pid.getBytes(UTF_8)));
                return new StateLock(channel);
            }
            var holder = new String(Channels.newInputStream(channel).readAllBytes(), UTF_8);
            channel.close();
            if (!locked) {
                if (!announced && !holder.isEmpty()) {
                    onWait.accept(holder);
                    announced = true;
                }
                Thread.sleep(RETRY_INTERVAL);
            }
        }
    }

    private static @Nullable Object identity(Path file) throws IOException {
        try {
            var attributes = Files.readAttributes(file, BasicFileAttributes.class);
            return Objects.requireNonNullElse(attributes.fileKey(), attributes.creationTime());
        } catch (NoSuchFileException _) {
            return null;
        }
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
