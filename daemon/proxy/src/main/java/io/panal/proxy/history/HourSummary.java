package io.panal.proxy.history;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The response times of one service in one hour, by path and by minute. Mutable.
///
/// In its file, each line has a key, a tab and [ResponseTimes#format]. A key is the route's host, a space, and a
/// path or the number of a minute.
final class HourSummary {
    /// Stands for the paths beyond a limit.
    static final String OTHER_PATHS = "(other)";
    /// Stands for all paths that do not exist, because scanners try thousands.
    private static final String MISSING_PATHS = "(404)";

    private static final int PATHS_MAX = 200;
    private static final int PATH_LENGTH_MAX = 120;
    /// The length from which a segment with a digit counts as an ID, such as a UUID or a hash.
    private static final int ID_LENGTH_MIN = 16;

    private final Map<String, ResponseTimes> paths = new HashMap<>();
    private final Map<String, ResponseTimes> minutes = new HashMap<>();

    /// Receives the lines of a summary's file.
    interface Reader {
        /// Takes the times of a path, or of a minute if `key` is a number.
        void accept(String host, String key, String times);
    }

    /// Reads a summary's file. A missing file is empty, and so is the rest of one that a power cut has damaged.
    static void read(Path file, Reader reader) throws IOException {
        try (BufferedReader lines = Files.newBufferedReader(file, StandardCharsets.ISO_8859_1)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                int space = line.indexOf(' ');
                int tab = line.indexOf('\t');
                if (space < 0 || tab <= space + 1) {
                    return;
                }
                reader.accept(line.substring(0, space), line.substring(space + 1, tab), line.substring(tab + 1));
            }
        } catch (NoSuchFileException | NumberFormatException _) {
            // The counts are statistics, so less of them is better than none.
        }
    }

    /// Returns the summary in a file, to which further requests can be added.
    static HourSummary load(Path file) throws IOException {
        var summary = new HourSummary();
        read(
                file,
                (host, key, times) -> (isMinute(key) ? summary.minutes : summary.paths)
                        .computeIfAbsent(host + " " + key, _ -> new ResponseTimes())
                        .add(times));
        return summary;
    }

    static boolean isMinute(String key) {
        return Character.isDigit(key.charAt(0));
    }

    void add(RequestHistory.Request request) {
        String key = request.host() + " " + (request.status() == 404 ? MISSING_PATHS : generalize(request.path()));
        paths.computeIfAbsent(
                        paths.size() < PATHS_MAX || paths.containsKey(key) ? key : request.host() + " " + OTHER_PATHS,
                        _ -> new ResponseTimes())
                .add(request.millis(), request.isError());
        minutes.computeIfAbsent(request.host() + " " + request.time().getEpochSecond() / 60, _ -> new ResponseTimes())
                .add(request.millis(), request.isError());
    }

    /// Replaces the segments of a path that identify one object by `:id`, so that `/notes/7` counts with
    /// `/notes/8`.
    static String generalize(String path) {
        if (!path.startsWith("/")) {
            return OTHER_PATHS;
        }
        var general = new StringBuilder();
        for (int start = 1; start <= path.length() && general.length() < PATH_LENGTH_MAX; ) {
            int end = start;
            int digits = 0;
            for (; end < path.length() && path.charAt(end) != '/'; end++) {
                digits += path.charAt(end) >= '0' && path.charAt(end) <= '9' ? 1 : 0;
            }
            boolean isId = digits > 0 && (digits == end - start || end - start >= ID_LENGTH_MIN);
            general.append('/').append(isId ? ":id" : path.substring(start, end).replace('\t', ' '));
            start = end + 1;
        }
        return general.substring(0, Math.min(general.length(), PATH_LENGTH_MAX));
    }

    byte[] format() {
        var text = new StringBuilder();
        for (Map<String, ResponseTimes> table : List.of(paths, minutes)) {
            table.forEach((key, times) ->
                    text.append(key).append('\t').append(times.format()).append('\n'));
        }
        return text.toString().getBytes(StandardCharsets.ISO_8859_1);
    }
}
