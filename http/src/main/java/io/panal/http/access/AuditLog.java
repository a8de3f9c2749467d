package io.panal.http.access;

import static java.lang.System.Logger.Level.WARNING;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.panal.core.codec.Codec;
import io.panal.kernel.time.Deadline;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// This node's audit log: a JSON line for each request, in files of which the oldest is dropped. Thread-safe.
///
/// Lines that the disk does not take wait in memory, and [#flush] says so.
public final class AuditLog {
    private static final System.Logger LOG = System.getLogger(AuditLog.class.getName());
    private static final long FILE_BYTES_MAX = 10 << 20;
    private static final int ROTATED_FILES_MAX = 10;
    private static final int PENDING_LINES_MAX = 5_000;

    /// For each user, and for all strangers together, so that a flood does not push the history out.
    private static final int REFUSALS_PER_MINUTE_MAX = 200;
    private static final int UNAUTHENTICATED_PER_MINUTE_MAX = 10;

    private static final int CHANGES_PER_MINUTE_MAX = 600;
    /// Refusals have their own files, so that they never push a change out.
    private static final String REFUSALS_FILE = "refused.log";
    private static final String CHANGES_FILE = "audit.log";

    private static final Duration REPEATED_READ_INTERVAL = Duration.ofHours(1);

    private record ReadKey(String user, String key, String from, int version) {}

    private final Path directory;
    private final Map<ReadKey, Deadline> recentReads = new HashMap<>();
    private final Map<String, Integer> changeCountsByUser = new HashMap<>();
    private final Deque<AuditLine> pendingLines = new ArrayDeque<>();
    private final Map<String, Integer> refusalCountsByUser = new HashMap<>();

    /// By user: lines that were left out, and not yet counted in a line of their own.
    private final Map<String, Integer> omittedCountsByUser = new TreeMap<>();
    private Deadline rateLimitWindow = Deadline.after(Duration.ofMinutes(1));
    private String failure = "";

    public AuditLog(Path directory) {
        this.directory = directory;
    }

    private Path file(String name, int age) {
        return directory.resolve(age == 0 ? name : name + "." + age);
    }

    private static boolean isRefusal(AuditLine line) {
        return line.status() / 100 == 4;
    }

    /// Whether a user must wait before the next change, because no line about a change is left out.
    synchronized boolean isOverBudget(String user) {
        return !rateLimitWindow.isOver() && changeCountsByUser.getOrDefault(user, 0) >= CHANGES_PER_MINUTE_MAX;
    }

    /// Adds one line an hour for each reader, because clients such as the dashboard poll.
    ///
    /// @param version differs if what was read has changed, which gets a line at once
    synchronized void addRead(AuditLine line, int version) {
        recentReads.values().removeIf(Deadline::isOver);
        var reading = new ReadKey(line.user(), line.key(), line.from(), version);
        if (recentReads.putIfAbsent(reading, Deadline.after(REPEATED_READ_INTERVAL)) == null) {
            add(line);
        }
    }

    synchronized void add(AuditLine line) {
        changeCountsByUser.merge(line.user(), isRefusal(line) ? 0 : 1, Integer::sum);
        boolean isFlood = isRefusal(line)
                && refusalCountsByUser.merge(line.user(), 1, Integer::sum)
                        > (line.status() == 401 ? UNAUTHENTICATED_PER_MINUTE_MAX : REFUSALS_PER_MINUTE_MAX);
        if (isFlood || pendingLines.size() >= PENDING_LINES_MAX) {
            omittedCountsByUser.merge(line.user(), 1, Integer::sum);
        } else {
            pendingLines.add(line);
        }
        var _ = flush();
    }

    /// Writes what waits.
    ///
    /// @return why that has failed
    public synchronized Optional<String> flush() {
        if (rateLimitWindow.isOver() && pendingLines.size() < PENDING_LINES_MAX) {
            omittedCountsByUser.forEach((user, count) -> pendingLines.add(new AuditLine(
                    Instant.now(),
                    "",
                    user,
                    "",
                    "",
                    "audit.omitted",
                    count + " requests",
                    "",
                    List.of(),
                    "unknown",
                    0)));
            omittedCountsByUser.clear();
            refusalCountsByUser.clear();
            changeCountsByUser.clear();
            rateLimitWindow = Deadline.after(Duration.ofMinutes(1));
        }
        try {
            for (; !pendingLines.isEmpty(); pendingLines.remove()) {
                append(pendingLines.element());
            }
            failure = "";
        } catch (IOException full) {
            String reason = "the audit log %s cannot be written: %s".formatted(directory, full.getMessage());
            if (failure.isEmpty()) {
                LOG.log(WARNING, reason);
            }
            failure = reason;
        }
        return Optional.of(failure).filter(reason -> !reason.isEmpty());
    }

    /// Not by a channel, which the interrupt of a client that has left would close.
    private void append(AuditLine line) throws IOException {
        String name = isRefusal(line) ? REFUSALS_FILE : CHANGES_FILE;
        long length = file(name, 0).toFile().length();
        if (length == 0) {
            Files.createDirectories(
                    directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        }
        for (int age = ROTATED_FILES_MAX - 1; length > FILE_BYTES_MAX && age > 0; age--) {
            if (Files.exists(file(name, age - 1))) {
                Files.move(file(name, age - 1), file(name, age), StandardCopyOption.REPLACE_EXISTING);
            }
        }
        try (var out = new RandomAccessFile(file(name, 0).toFile(), "rw")) {
            // A full disk or a loss of power may have left half a line.
            out.seek(Math.max(0, out.length() - 1));
            int last = out.read();
            out.write(((last < 0 || last == '\n' ? "" : "\n") + new String(Codec.JSON.write(line), UTF_8) + "\n")
                    .getBytes(UTF_8));
        }
    }

    /// The last lines that are wanted, oldest first.
    public List<AuditLine> read(Predicate<AuditLine> matches, int count) throws IOException {
        List<AuditLine> found;
        synchronized (this) {
            found = new ArrayList<>(pendingLines.stream().filter(matches).toList());
        }
        found.addAll(read(CHANGES_FILE, matches, count));
        found.addAll(read(REFUSALS_FILE, matches, count));
        found.sort(Comparator.comparing(AuditLine::time));
        return found.subList(Math.max(0, found.size() - count), found.size());
    }

    private List<AuditLine> read(String name, Predicate<AuditLine> matches, int count) throws IOException {
        List<AuditLine> found = new ArrayList<>();
        for (int age = 0; age < ROTATED_FILES_MAX && found.size() < count; age++) {
            Deque<AuditLine> last = new ArrayDeque<>();
            try (Stream<String> lines =
                    Files.exists(file(name, age)) ? Files.lines(file(name, age), ISO_8859_1) : Stream.empty()) {
                lines.flatMap(AuditLog::parseLine).filter(matches).forEach(line -> {
                    last.add(line);
                    if (last.size() > count) {
                        last.remove();
                    }
                });
            }
            found.addAll(0, last);
        }
        return found;
    }

    private static Stream<AuditLine> parseLine(String line) {
        try {
            return Stream.of(Codec.JSON.read(line.getBytes(ISO_8859_1), AuditLine.class));
        } catch (Codec.Malformed half) {
            return Stream.empty();
        }
    }
}
