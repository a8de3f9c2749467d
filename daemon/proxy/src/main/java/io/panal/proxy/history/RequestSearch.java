package io.panal.proxy.history;

import io.panal.kernel.disk.HourlyFiles;
import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;

/// Reads the files of a [RequestHistory] for one question.
record RequestSearch(RequestQuery query, HourlyFiles lines, HourlyFiles summaries) {
    /// The length of the time at the start of a line, such as `2030-01-31T12:00:00Z`.
    private static final int TIME_LENGTH = 20;
    /// Limits the paths that are told apart while a summary is made.
    private static final int COUNTED_PATHS_MAX = 5000;

    /// Adds up the hours that the question touches, by path and by period.
    RequestQuery.Report summarize() throws IOException {
        Map<String, ResponseTimes> paths = new HashMap<>();
        List<ResponseTimes> periods =
                query.starts().stream().map(_ -> new ResponseTimes()).toList();
        long[] starts = query.starts().stream()
                .mapToLong(start -> start.getEpochSecond() / 60)
                .toArray();
        for (String service : query.services()) {
            for (long hour : summaries.listHours(service, query.starts().getFirst(), query.until())) {
                HourSummary.read(summaries.resolve(service, hour), (host, key, times) -> {
                    if (query.includes(host) && HourSummary.isMinute(key)) {
                        periods.get(findPeriod(starts, Long.parseLong(key))).add(times);
                    } else if (query.includes(host)) {
                        boolean hasRoom = paths.size() < COUNTED_PATHS_MAX || paths.containsKey(key);
                        paths.computeIfAbsent(hasRoom ? key : HourSummary.OTHER_PATHS, _ -> new ResponseTimes())
                                .add(times);
                    }
                });
            }
        }
        return new RequestQuery.Report(
                List.of(),
                keepFrequent(paths),
                periods.stream().map(ResponseTimes::format).toList());
    }

    /// Returns the last period that has begun in a minute.
    private static int findPeriod(long[] starts, long minute) {
        int period = starts.length - 1;
        while (period > 0 && starts[period] > minute) {
            period--;
        }
        return period;
    }

    private static Map<String, String> keepFrequent(Map<String, ResponseTimes> paths) {
        ResponseTimes others = Objects.requireNonNullElseGet(paths.remove(HourSummary.OTHER_PATHS), ResponseTimes::new);
        Map<String, String> kept = new HashMap<>();
        paths.entrySet().stream()
                .sorted(Comparator.comparingLong(entry -> -entry.getValue().requests()))
                .forEachOrdered(entry -> {
                    if (kept.size() < RequestQuery.PATHS_MAX) {
                        kept.put(decode(entry.getKey()), entry.getValue().format());
                    } else {
                        others.add(entry.getValue().format());
                    }
                });
        if (others.requests() > 0) {
            kept.put(HourSummary.OTHER_PATHS, others.format());
        }
        return kept;
    }

    /// Returns the newest matching lines.
    RequestQuery.Report findLines() throws IOException {
        List<String> found = new ArrayList<>();
        for (String service : query.services()) {
            Deque<String> ofService = new ArrayDeque<>();
            for (long hour : lines.listHours(service, query.starts().getFirst(), query.until())
                    .reversed()) {
                if (ofService.size() < query.lines() && mayMatch(service, hour)) {
                    readLines(lines.resolve(service, hour)).reversed().forEach(ofService::addFirst);
                }
            }
            found.addAll(ofService);
        }
        found.sort(Comparator.comparing(line -> line.substring(0, TIME_LENGTH)));
        return new RequestQuery.Report(
                found.subList(Math.max(0, found.size() - query.lines()), found.size()).stream()
                        .map(RequestSearch::decode)
                        .toList(),
                Map.of(),
                List.of());
    }

    /// Returns false if an hour's summary shows that no request was slow enough.
    private boolean mayMatch(String service, long hour) throws IOException {
        if (query.slowerMillis() == 0) {
            return true;
        }
        var all = new ResponseTimes();
        HourSummary.read(summaries.resolve(service, hour), (_, _, times) -> all.add(times));
        return all.requests() == 0 || all.mayReach(query.slowerMillis());
    }

    /// Returns the last matching lines of a file.
    private Deque<String> readLines(Path file) throws IOException {
        String since = query.starts().getFirst().truncatedTo(ChronoUnit.SECONDS).toString();
        String until = query.until().truncatedTo(ChronoUnit.SECONDS).toString();
        Deque<String> found = new ArrayDeque<>();
        try (InputStream packed = Files.newInputStream(file);
                var reader = new BufferedReader(
                        new InputStreamReader(new GZIPInputStream(packed, 1 << 16), StandardCharsets.ISO_8859_1))) {
            for (String line = reader.readLine(); line != null; line = reader.readLine()) {
                int host = line.indexOf(' ');
                int start = line.indexOf(' ', host + 1) + 1;
                if (start == 0
                        || line.length() < start + TIME_LENGTH
                        || Long.parseLong(line, host + 1, start - 1, 10) < query.slowerMillis()
                        || !query.includes(line.substring(0, host))) {
                    continue;
                }
                String time = line.substring(start, start + TIME_LENGTH);
                if (time.compareTo(since) >= 0 && time.compareTo(until) <= 0) {
                    found.add(line.substring(start));
                    if (found.size() > query.lines()) {
                        found.removeFirst();
                    }
                }
            }
        } catch (EOFException | ZipException | NoSuchFileException | NumberFormatException _) {
            // The file is being written, was trimmed meanwhile, or was cut by a power failure.
        }
        return found;
    }

    /// Decodes a text whose characters are the bytes that a client has sent.
    private static String decode(String bytes) {
        return new String(bytes.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
    }
}
