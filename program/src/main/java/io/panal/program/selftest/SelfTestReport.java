package io.panal.program.selftest;

import io.panal.api.codec.Release;
import io.panal.client.json.Json;
import io.panal.client.json.JsonObject;
import io.panal.kernel.system.MountTable;
import io.panal.kernel.time.Stopwatch;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/// Prints the results of the self-test: a table row by row, or one JSON object at the end.
final class SelfTestReport {
    /// The layout of a table row: check, status, time and detail.
    private static final String ROW_FORMAT = "%-13s%-10s%6s   %s%n";

    private final PrintStream out;
    /// Selects a JSON report at the end, instead of a live table.
    private final boolean isJson;
    /// The tested host's Panal version, kernel, architecture, cgroup version and file system.
    private final JsonObject server;
    /// Measures the duration of the whole self-test.
    private final Stopwatch stopwatch = Stopwatch.start();
    private final List<CheckResult> results = new ArrayList<>();
    /// The warnings from the test daemons' logs, each prefixed with the node's name.
    private final List<String> warnings = new ArrayList<>();

    /// Creates a report, and reads the server's kernel, architecture, cgroup version and file system type.
    ///
    /// @param directory the directory whose file system is tested
    SelfTestReport(PrintStream out, boolean isJson, Path directory) throws IOException {
        this.out = out;
        this.isJson = isJson;
        server = JsonObject.empty()
                .put("Version", Release.CURRENT)
                .put("Kernel", System.getProperty("os.version"))
                .put("Architecture", System.getProperty("os.arch").replace("aarch64", "arm64"))
                .put("CgroupVersion", Files.exists(Path.of("/sys/fs/cgroup/cgroup.controllers")) ? "2" : "1")
                .put("Directory", directory.toString())
                .put(
                        "FileSystem",
                        MountTable.read()
                                .findMountOf(directory)
                                .map(MountTable.Mount::type)
                                .orElse("unknown"));
    }

    void printHeader() {
        if (!isJson) {
            Object[] facts = Stream.of("Version", "Kernel", "Architecture", "CgroupVersion", "FileSystem", "Directory")
                    .map(server::text)
                    .toArray();
            out.printf("Panal %s on Linux %s, %s, cgroup v%s, %s at %s%n%n", facts);
            out.printf(ROW_FORMAT, "CHECK", "STATUS", "TIME", "DETAIL").flush();
        }
    }

    /// Records a check's result, and prints a table row unless the format is JSON.
    void add(CheckResult result) {
        results.add(result);
        if (isJson) {
            return;
        }
        String status = result.status() == CheckResult.Status.FAILED ? "FAILED" : label(result.status());
        String time = result.status() == CheckResult.Status.SKIPPED ? "" : toSeconds(result.duration()) + "s";
        out.printf(
                ROW_FORMAT,
                result.check().label(),
                status,
                time,
                result.detail().replaceAll("\\s+", " "));
        if (!result.remedy().isEmpty()) {
            out.printf(ROW_FORMAT, "", "", "", "remedy: " + result.remedy());
        }
        out.flush();
    }

    /// Adds warnings from a test daemon's log to the report, because the log is deleted with the node.
    void addWarnings(String node, List<String> lines) {
        warnings.addAll(lines.stream().map(line -> node + ": " + line).toList());
    }

    boolean hasPassed() {
        return count(CheckResult.Status.FAILED) == 0;
    }

    void printSummary() {
        double seconds = toSeconds(stopwatch.elapsed());
        if (isJson) {
            JsonObject report = server.copy()
                    .put("Passed", hasPassed())
                    .put("Seconds", seconds)
                    .put(
                            "Checks",
                            results.stream().map(result -> toJson(result).map()).toList())
                    .put("Log", warnings);
            out.println(Json.prettyPrint(report.map(), "    "));
            return;
        }
        if (!warnings.isEmpty()) {
            out.println("\nThe test's daemons have logged:\n  " + String.join("\n  ", warnings));
        }
        out.printf(
                "%nThe self-test has %s in %ss: %d ok, %d failed, %d skipped.%n",
                hasPassed() ? "passed" : "FAILED",
                seconds,
                count(CheckResult.Status.OK),
                count(CheckResult.Status.FAILED),
                count(CheckResult.Status.SKIPPED));
        out.println(
                hasPassed()
                        ? "`panal doctor` checks what this test cannot see: the firewall, unsafe versions, and your swarm."
                        : "If a remedy does not help, report a bug with this output.");
    }

    private static JsonObject toJson(CheckResult result) {
        return JsonObject.empty()
                .put("Name", result.check().label())
                .put("Status", label(result.status()))
                .put("Seconds", toSeconds(result.duration()))
                .put("Detail", result.detail())
                .put("Remedy", result.remedy());
    }

    private long count(CheckResult.Status status) {
        return results.stream().filter(result -> result.status() == status).count();
    }

    /// Returns a check's status in lower case, for the report.
    private static String label(CheckResult.Status status) {
        return status.name().toLowerCase(Locale.ROOT);
    }

    private static double toSeconds(Duration duration) {
        return Math.round(duration.toMillis() / 100.0) / 10.0;
    }
}
