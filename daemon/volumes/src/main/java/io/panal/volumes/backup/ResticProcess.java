package io.panal.volumes.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.panal.api.text.Printable;
import io.panal.images.outside.OutboundSettings;
import io.panal.kernel.memory.MemoryAccount;
import io.panal.kernel.memory.MemoryExhaustedException;
import io.panal.kernel.system.Priority;
import io.panal.kernel.system.SingleUseThread;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Runs a restic process, and collects stdout and stderr. The kernel kills the process when the daemon dies.
final class ResticProcess implements AutoCloseable {
    /// The number of most recent stderr lines that are kept.
    private static final int ERROR_LINES_MAX = 20;
    /// The length to which a stderr line is truncated for error messages.
    private static final int KEPT_LINE_CHARS_MAX = 500;
    /// The maximum number of characters that are buffered for one stderr line.
    private static final int READ_LINE_CHARS_MAX = 65_536;
    /// Matches restic's messages about files that were deleted during the backup.
    private static final Pattern VANISHED_FILE_ERROR = Pattern.compile(
            "no such file|\"Err\":2\\b|at least one source file could not be read|failed to read all source data");

    /// Matches restic's messages about a request that it repeats, or has repeated with success.
    private static final Pattern RETRY_NOTICE =
            Pattern.compile("\\w+\\(.*\\) (returned error, retrying after|operation successful after) ");
    /// Captures the ID in the warning about a skipped snapshot. The first form is that of restic 0.14, the second
    /// that of `cmd/restic/find.go` in 0.16 to 0.19.
    private static final Pattern UNREADABLE_SNAPSHOT =
            Pattern.compile("(?:could not load snapshot |Ignoring \"?)([0-9a-f]{8})");
    /// The beginning of the warning that restic could not list the snapshots, from `cmd/restic/find.go`.
    private static final String LISTING_FAILED = "could not load snapshots:";
    /// The maximum number of unreadable snapshots that are named.
    private static final int UNREADABLE_SNAPSHOTS_MAX = 10;

    private final Process process;
    /// The thread that has started restic. The thread must stay alive, or the kernel sends restic the parent-death
    /// signal.
    private final Thread parent;
    /// The threads that serve restic's stdin, stdout and stderr.
    private final List<Thread> pipes = new ArrayList<>();
    /// The most recent lines of restic's stderr.
    private final Deque<String> errors = new ArrayDeque<>();
    /// The short IDs of the snapshots that restic has skipped.
    private final Set<String> unreadableSnapshots = new TreeSet<>();
    /// The chunks of restic's stdout read so far.
    private final List<byte[]> output = new ArrayList<>();
    /// The reservation of daemon memory for restic's buffered stdout.
    private final MemoryAccount.Claim memory = MemoryAccount.claim("restic's output");
    /// Records that the memory reservation was released, so that further output is discarded.
    private boolean isClosed;
    /// Stays true while all stderr lines are about files that were deleted during the backup.
    private volatile boolean hasOnlyVanishedFileErrors = true;
    /// Records that restic has warned that it could not list the snapshots.
    private volatile boolean hasFailedToListSnapshots;
    /// Records that restic was killed because the output exceeded the daemon's memory limit.
    private volatile boolean isOutputTooLarge;

    /// Starts the process, and the threads that read the output.
    ///
    /// The size of the output is untrusted, because anyone with write access to the repository controls the size.
    ///
    /// @param directory restic's working directory
    /// @param expansion the bytes of memory to claim for each byte of output; the process is killed if the memory
    ///     account is full
    ResticProcess(List<String> command, Map<String, String> environment, Path directory, int expansion)
            throws IOException {
        List<String> words = new ArrayList<>(Priority.normalPriorityCommand());
        words.addAll(List.of("setpriv", "--pdeathsig", "KILL"));
        words.addAll(command);
        var builder = new ProcessBuilder(words).directory(directory.toFile());
        builder.environment().keySet().retainAll(List.of("PATH"));
        builder.environment().putAll(OutboundSettings.ofProcess().variables());
        builder.environment().putAll(environment);
        var started = new CompletableFuture<Process>();
        // The kernel sends the parent-death signal when the starting thread exits, so this thread waits for the
        // process.
        parent = Thread.ofPlatform().name("restic").daemon().start(() -> {
            try {
                Process child = builder.start();
                started.complete(child);
                Process _ = child.onExit().join();
            } catch (IOException failed) {
                started.completeExceptionally(failed);
            }
        });
        try {
            process = started.join();
        } catch (CompletionException failed) {
            throw new IOException("cannot start restic: " + failed.getMessage(), failed);
        }
        pipes.add(Thread.ofPlatform().daemon().start(() -> readOutput(expansion)));
        pipes.add(Thread.ofPlatform().daemon().start(this::readErrors));
    }

    /// Buffers restic's stdout to the end, and kills restic if memory runs out.
    ///
    /// @param expansion the bytes of memory to reserve for each byte of output
    private void readOutput(int expansion) {
        byte[] piece = new byte[8192];
        InputStream printed = process.getInputStream();
        try {
            for (int count = printed.read(piece); count >= 0; count = printed.read(piece)) {
                append(Arrays.copyOf(piece, count), expansion);
            }
        } catch (MemoryExhaustedException _) {
            isOutputTooLarge = true;
            process.toHandle().destroyForcibly();
        } catch (IOException failed) {
            recordErrorLine("cannot read the output: " + failed.getMessage());
        }
    }

    /// Buffers a chunk of restic's stdout, and charges `expansion` times the chunk's size to the memory budget.
    private synchronized void append(byte[] piece, int expansion) throws MemoryExhaustedException {
        if (!isClosed) {
            memory.take((long) piece.length * expansion);
            output.add(piece);
        }
    }

    /// Releases the memory reservation for restic's stdout, and stops buffering.
    private synchronized void releaseMemory() {
        isClosed = true;
        memory.close();
    }

    /// Reads restic's stderr to the end, and keeps the most recent lines.
    private void readErrors() {
        try (BufferedReader lines = process.errorReader(UTF_8)) {
            var line = new StringBuilder();
            for (int character = lines.read(); character >= 0; character = lines.read()) {
                if (character == '\n' || character == '\r') {
                    recordErrorLine(line.toString());
                    line.setLength(0);
                } else if (line.length() < READ_LINE_CHARS_MAX) {
                    line.append((char) character);
                }
            }
            recordErrorLine(line.toString());
        } catch (IOException failed) {
            recordErrorLine("cannot read the errors: " + failed.getMessage());
        }
    }

    /// Adds a sanitized, truncated line to the kept tail of stderr.
    private synchronized void recordErrorLine(String line) {
        if (line.isBlank()) {
            return;
        }
        if (!VANISHED_FILE_ERROR.matcher(line).find()
                && !RETRY_NOTICE.matcher(line).lookingAt()) {
            hasOnlyVanishedFileErrors = false;
        }
        if (line.startsWith(LISTING_FAILED)) {
            hasFailedToListSnapshots = true;
        }
        Matcher unreadable = UNREADABLE_SNAPSHOT.matcher(line);
        if (unreadable.lookingAt() && unreadableSnapshots.size() < UNREADABLE_SNAPSHOTS_MAX) {
            unreadableSnapshots.add(unreadable.group(1));
        }
        if (errors.size() == ERROR_LINES_MAX) {
            errors.removeFirst();
        }
        errors.add(Printable.line(line.substring(0, Math.min(line.length(), KEPT_LINE_CHARS_MAX))));
    }

    /// Writes restic's stdin on another thread. After a failure, kills restic instead of closing stdin, because
    /// restic would save the truncated data as complete.
    void writeStdin(Restic.Content content) {
        pipes.add(Thread.ofPlatform().daemon().start(() -> {
            OutputStream input = process.getOutputStream();
            try {
                content.writeTo(input);
                input.close();
            } catch (IOException | RuntimeException failed) {
                recordErrorLine("the data ended early: " + failed.getMessage());
                process.toHandle().destroyForcibly();
            }
        }));
    }

    /// Waits for restic to exit, and then for the rest of the output.
    ///
    /// @return false if restic is still running after the timeout
    boolean await(Duration timeout) throws InterruptedException {
        if (!process.waitFor(timeout)) {
            return false;
        }
        for (Thread pipe : pipes) {
            // restic's ssh child may keep a pipe open.
            boolean _ = pipe.join(Duration.ofSeconds(5));
        }
        return true;
    }

    int exitStatus() {
        return process.exitValue();
    }

    /// Returns whether restic was killed because the output exceeded the daemon's memory account.
    boolean isOutputTooLarge() {
        return isOutputTooLarge;
    }

    /// Returns restic's stdout so far, as UTF-8 text.
    String output() {
        return new String(outputBytes(), UTF_8);
    }

    /// Returns restic's stdout so far.
    synchronized byte[] outputBytes() {
        var joined = ByteBuffer.allocate(
                output.stream().mapToInt(piece -> piece.length).sum());
        output.forEach(joined::put);
        return joined.array();
    }

    /// Returns the last lines of restic's stderr.
    synchronized String errors() {
        return String.join("\n", errors);
    }

    /// Returns whether all of restic's error messages are about files that were deleted during the backup.
    boolean hasOnlyVanishedFileErrors() {
        return hasOnlyVanishedFileErrors;
    }

    /// Returns whether restic could not list the snapshots, and has gone on with none or a part of them.
    boolean hasFailedToListSnapshots() {
        return hasFailedToListSnapshots;
    }

    /// Returns the short IDs of the first snapshots that restic has skipped, because it could not read them.
    synchronized List<String> unreadableSnapshots() {
        return List.copyOf(unreadableSnapshots);
    }

    /// Returns the bytes that restic has read and written on files and sockets, or 0 after the process has exited.
    long transferredBytes() {
        return sumIoCounters("[rw]char");
    }

    /// Returns the bytes that restic has written to files and sockets, or 0 after the process has exited.
    long writtenBytes() {
        return sumIoCounters("wchar");
    }

    /// Adds up the counters in `/proc/PID/io` whose names match a regular expression.
    private long sumIoCounters(String counters) {
        try {
            return Files.readAllLines(Path.of("/proc", Long.toString(process.pid()), "io")).stream()
                    .filter(line -> line.matches(counters + ": \\d+"))
                    .mapToLong(line -> Long.parseLong(line.substring("rchar: ".length())))
                    .sum();
        } catch (IOException _) {
            return 0;
        }
    }

    /// Kills restic and child processes such as ssh, if still running, and releases the memory of the output.
    @Override
    public void close() {
        if (process.isAlive()) {
            List<ProcessHandle> children = process.descendants().toList();
            process.toHandle().destroyForcibly();
            children.forEach(ProcessHandle::destroyForcibly);
        }
        SingleUseThread.awaitEnd(parent);
        process.destroy();
        releaseMemory();
    }
}
