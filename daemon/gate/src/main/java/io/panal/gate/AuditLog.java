package io.panal.gate;

import static java.lang.System.Logger.Level.WARNING;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.panal.api.codec.Codec;
import io.panal.api.reason.RuntimeText;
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

/// Writes this node's audit log: one JSON line for each request, in rotating files. Thread-safe.
///
/// Lines that cannot be written to disk are queued in memory, and [#flush] reports the failure.
public final class AuditLog {
    private static final System.Logger LOG = System.getLogger(AuditLog.class.getName());
    /// The size above which an audit log file is rotated.
    private static final long FILE_BYTES_MAX = 10 << 20;
    /// The number of files kept for each audit log, including the current file.
    private static final int ROTATED_FILES_MAX = 10;
    /// Limits the audit lines queued in memory while writes to disk fail.
    private static final int PENDING_LINES_MAX = 5_000;

    /// Limits the rejected requests that are logged for each user, so that a flood does not push older history out
    /// of the log. All unknown clients count as one user.
    private static final int REFUSALS_PER_MINUTE_MAX = 200;
    /// Limits the logged requests that were rejected with status 401.
    private static final int UNAUTHENTICATED_PER_MINUTE_MAX = 10;

    /// The rate limit for each non-admin user's audited requests.
    private static final int CHANGES_PER_MINUTE_MAX = 600;
    /// The log file for rejected requests, which is separate so that rejections never rotate a change out of the
    /// log.
    private static final String REFUSALS_FILE = "refused.log";
    /// The name of the main audit log file, for all requests that were not rejected with 4xx.
    private static final String CHANGES_FILE = "audit.log";

    /// The minimum time between two audit lines for the same client's read of unchanged data.
    private static final Duration REPEATED_READ_INTERVAL = Duration.ofHours(1);

    /// Identifies repeated reads of the same version of data by the same client, which are logged only once an
    /// hour.
    private record ReadKey(String user, String key, String from, int version) {}

    /// The directory with the current and rotated audit log files.
    private final Path directory;
    /// The reads already logged, each with the time until which a repetition is not logged.
    private final Map<ReadKey, Deadline> recentReads = new HashMap<>();
    /// The number of each user's accepted, audited requests in the current minute, for rate limiting.
    private final Map<String, Integer> changeCountsByUser = new HashMap<>();
    /// The audit lines not yet written to disk, oldest first.
    private final Deque<AuditLine> pendingLines = new ArrayDeque<>();
    /// The number of each user's rejected requests in the current minute, to limit log floods.
    private final Map<String, Integer> refusalCountsByUser = new HashMap<>();

    /// The number of each user's dropped lines that no `audit.omitted` line has reported yet.
    private final Map<String, Integer> omittedCountsByUser = new TreeMap<>();
    /// The end of the current minute, at which the per-user request counts are reset.
    private Deadline rateLimitWindow = Deadline.after(Duration.ofMinutes(1));
    /// The reason why the last write to disk failed; empty after a successful write.
    private Optional<String> failure = Optional.empty();

    /// Creates an audit log that writes to files in `directory`. The directory is created at the first write.
    public AuditLog(Path directory) {
        this.directory = directory;
    }

    /// Returns the path of a log file.
    ///
    /// @param age the number of rotations; 0 for the current file
    private Path file(String name, int age) {
        return directory.resolve(age == 0 ? name : name + "." + age);
    }

    /// Returns whether the logged request was rejected with a 4xx status.
    private static boolean isRefusal(AuditLine line) {
        return line.status() / 100 == 4;
    }

    /// Returns whether a user has reached the limit of changes per minute, and must wait. The changes are
    /// rate-limited because no audit line about a change may be dropped.
    synchronized boolean isOverBudget(String user) {
        return !rateLimitWindow.isOver() && changeCountsByUser.getOrDefault(user, 0) >= CHANGES_PER_MINUTE_MAX;
    }

    /// Logs a read access at most once an hour for each client, because clients such as the dashboard poll.
    ///
    /// @param version a number that changes with the data that was read; a new number is logged at once
    synchronized void addRead(AuditLine line, int version) {
        recentReads.values().removeIf(Deadline::isOver);
        var reading = new ReadKey(line.user(), line.key(), line.from(), version);
        if (recentReads.putIfAbsent(reading, Deadline.after(REPEATED_READ_INTERVAL)) == null) {
            add(line);
        }
    }

    /// Writes a line to the audit log. Drops the line, and counts the omission, if the user has too many rejected
    /// requests or the write queue is full.
    synchronized void add(AuditLine line) {
        add(line, line.status() == 401 ? UNAUTHENTICATED_PER_MINUTE_MAX : REFUSALS_PER_MINUTE_MAX);
    }

    private void add(AuditLine line, int refusalsMax) {
        changeCountsByUser.merge(line.user(), isRefusal(line) ? 0 : 1, Integer::sum);
        boolean isFlood = isRefusal(line) && refusalCountsByUser.merge(line.user(), 1, Integer::sum) > refusalsMax;
        if (isFlood || pendingLines.size() >= PENDING_LINES_MAX) {
            omittedCountsByUser.merge(line.user(), 1, Integer::sum);
        } else {
            pendingLines.add(line);
        }
        var _ = flush();
    }

    /// Logs the refusal of a client that is not authenticated. Such a client changes nothing, so its other
    /// requests are not logged.
    synchronized void addAnonymous(AuditLine line) {
        if (isRefusal(line)) {
            add(line, UNAUTHENTICATED_PER_MINUTE_MAX);
        }
    }

    /// Writes the queued lines to disk, and resets the rate limits once a minute.
    ///
    /// @return the reason why the audit log cannot be written; empty on success
    public synchronized Optional<String> flush() {
        if (rateLimitWindow.isOver() && pendingLines.size() < PENDING_LINES_MAX) {
            omittedCountsByUser.forEach((user, count) -> pendingLines.add(new AuditLine(
                    Instant.now(),
                    "",
                    user,
                    "",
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
            failure = Optional.empty();
        } catch (IOException full) {
            String reason = RuntimeText.AUDIT_LOG_UNWRITABLE.format(directory, full.getMessage());
            if (failure.isEmpty()) {
                LOG.log(WARNING, reason);
            }
            failure = Optional.of(reason);
        }
        return failure;
    }

    /// Appends a line to the log file, after rotating a full file.
    ///
    /// Avoids `FileChannel`, which would be closed by the interrupt that follows a client's disconnect.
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

    /// Returns the newest `count` matching lines, oldest first, including lines that are not yet on disk.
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

    /// Reads matching lines from the log file `name` and the rotated copies, going back until at least `count` are
    /// found. Returns the oldest line first.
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

    /// Parses one line of a log file; returns an empty stream for a malformed or truncated line.
    private static Stream<AuditLine> parseLine(String line) {
        try {
            return Stream.of(Codec.JSON.read(line.getBytes(ISO_8859_1), AuditLine.class));
        } catch (Codec.Malformed half) {
            return Stream.empty();
        }
    }
}
