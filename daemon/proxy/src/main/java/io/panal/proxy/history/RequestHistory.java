package io.panal.proxy.history;

import io.panal.kernel.disk.HourlyFiles;
import io.panal.kernel.system.HeldLock;
import io.panal.kernel.time.Deadline;
import io.panal.kernel.time.Histogram;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;

/// Records the requests of this node's proxy by service and hour: each line compressed, and a summary. Thread-safe.
public final class RequestHistory {
    private static final System.Logger LOG = System.getLogger(RequestHistory.class.getName());

    private static final long LINES_BYTES_MAX = 256 << 20;
    private static final long SUMMARIES_BYTES_MAX = 64 << 20;
    /// The time for which requests may be only in memory.
    private static final Duration FLUSH_INTERVAL = Duration.ofSeconds(30);
    /// The size of the lines in memory at which they are written early.
    private static final int PENDING_BYTES_MAX = 1 << 20;
    private static final Duration TRIM_INTERVAL = Duration.ofMinutes(30);
    /// The growth of the files after which they are trimmed early.
    private static final long GROWTH_BYTES_MAX = 4 << 20;

    /// Each file is a series of gzip members, whose lines are `HOST MILLIS LINE`.
    private final HourlyFiles lines;
    private final HourlyFiles summaries;
    /// Lets one question at a time read the files.
    private final ReentrantLock readLock = new ReentrantLock(true);

    private final Map<Key, Hour> hours = new HashMap<>();
    /// The response times since the daemon's start, by service.
    private final Map<String, Histogram> histograms = new HashMap<>();

    private int pendingBytes;
    private long grownBytes;
    private Deadline nextFlush = Deadline.after(FLUSH_INTERVAL);
    private Deadline nextTrim = Deadline.after(Duration.ZERO);
    /// Is true while writing fails, so that the log has one warning.
    private boolean isFailing;

    /// A request to a route.
    ///
    /// @param host the route's host, which may be a wildcard
    /// @param millis the time until the response began, or the client left
    /// @param isCounted whether the request belongs into the summary, as a guard's refusal does not
    /// @param line the line of the access log, which begins with the time
    public record Request(
            Instant time,
            String host,
            String path,
            long status,
            long millis,
            boolean isError,
            boolean isCounted,
            String line) {}

    private record Key(String service, long hour) {}

    /// What is in memory of a service's hour: the summary, and the lines that are not written yet.
    private record Hour(HourSummary summary, StringBuilder pending) {}

    /// Opens the history in a directory, which is created with the first request.
    public RequestHistory(Path directory) {
        lines = new HourlyFiles(directory.resolve("lines"), LINES_BYTES_MAX);
        summaries = new HourlyFiles(directory.resolve("summaries"), SUMMARIES_BYTES_MAX);
    }

    /// Records a request to a service.
    public synchronized void add(String service, Request request) {
        Hour hour = hours.computeIfAbsent(new Key(service, HourlyFiles.hourOf(request.time())), this::load);
        hour.pending()
                .append(request.host())
                .append(' ')
                .append(request.millis())
                .append(' ')
                .append(request.line())
                .append('\n');
        if (request.isCounted()) {
            hour.summary().add(request);
            histograms.computeIfAbsent(service, _ -> new Histogram()).observe(Duration.ofMillis(request.millis()));
        }
        pendingBytes += request.line().length();
        if (pendingBytes > PENDING_BYTES_MAX) {
            flush();
        }
    }

    private Hour load(Key key) {
        try {
            return new Hour(HourSummary.load(summaries.resolve(key.service(), key.hour())), new StringBuilder());
        } catch (IOException failed) {
            warnOnce(failed);
            return new Hour(new HourSummary(), new StringBuilder());
        }
    }

    /// Returns the response times since the daemon's start, by service.
    public synchronized Map<String, Histogram> histograms() {
        return new TreeMap<>(histograms);
    }

    /// Forgets the histograms of all other services than these.
    public synchronized void retainHistograms(Set<String> services) {
        histograms.keySet().retainAll(services);
    }

    /// Writes and trims the files, if that is due.
    public synchronized void maintain() {
        if (nextFlush.isOver()) {
            flush();
        }
    }

    /// Writes what is in memory. What a full disk refuses is dropped.
    public synchronized void flush() {
        nextFlush = Deadline.after(FLUSH_INTERVAL);
        pendingBytes = 0;
        hours.values().removeIf(hour -> hour.pending().isEmpty());
        try {
            if (nextTrim.isOver() || grownBytes > GROWTH_BYTES_MAX) {
                nextTrim = Deadline.after(TRIM_INTERVAL);
                grownBytes = 0;
                lines.trim(Instant.now());
                summaries.trim(Instant.now());
            }
            for (Map.Entry<Key, Hour> entry : hours.entrySet()) {
                write(entry.getKey(), entry.getValue());
            }
            isFailing = false;
        } catch (IOException failed) {
            warnOnce(failed);
        } finally {
            hours.values().forEach(hour -> {
                hour.pending().setLength(0);
                hour.pending().trimToSize();
            });
        }
    }

    private void write(Key key, Hour hour) throws IOException {
        var packed = new ByteArrayOutputStream();
        try (var gzip = new GZIPOutputStream(packed, 1 << 14) {
            {
                def.setLevel(Deflater.BEST_SPEED);
            }
        }) {
            gzip.write(hour.pending().toString().getBytes(StandardCharsets.ISO_8859_1));
        }
        summaries.replace(key.service(), key.hour(), hour.summary().format());
        lines.append(key.service(), key.hour(), packed.toByteArray());
        grownBytes += packed.size();
    }

    private void warnOnce(IOException failed) {
        if (!isFailing) {
            LOG.log(System.Logger.Level.WARNING, () -> "requests are not recorded reason=" + failed.getMessage());
        }
        isFailing = true;
    }

    /// Responds to a manager's question.
    public RequestQuery.Report respond(RequestQuery query) throws IOException, InterruptedException {
        try (var _ = HeldLock.lockInterruptibly(readLock)) {
            flush();
            var search = new RequestSearch(query, lines, summaries);
            return query.lines() > 0 ? search.findLines() : search.summarize();
        }
    }
}
