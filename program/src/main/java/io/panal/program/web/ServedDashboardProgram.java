package io.panal.program.web;

import io.panal.kernel.time.Deadline;
import io.panal.web.http.PageFiles;
import io.panal.web.server.ServedDashboard;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// The process of the served dashboard, which a manager's daemon starts without root.
///
/// The arguments are `--listen SOCKET --engine SESSION_SOCKET --origin https://NAME --idle SECONDS`. The page's
/// files are in `$PANAL_HOME/page`, unless `--page DIRECTORY` names another place.
public final class ServedDashboardProgram {
    /// The time in which the requests that the daemon has already admitted arrive from HAProxy.
    private static final Duration ARRIVAL_TIME = Duration.ofSeconds(1);
    /// Limits how long open requests delay the end, because new requests wait meanwhile.
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(10);

    private static final Duration DRAIN_POLL_INTERVAL = Duration.ofMillis(100);

    private ServedDashboardProgram() {}

    /// Serves until no signed-in browser has been connected for the idle time, or until stdin closes.
    public static void main(String[] words) throws IOException, InterruptedException {
        List<String> arguments = List.of(words);
        Duration idle = Duration.ofSeconds(Long.parseLong(readOption(arguments, "--idle")));
        Path page = arguments.contains("--page")
                ? Path.of(readOption(arguments, "--page"))
                : Path.of(System.getenv().getOrDefault("PANAL_HOME", ""), "page");
        Thread input = Thread.ofPlatform().name("stdin").daemon().start(ServedDashboardProgram::awaitEndOfInput);
        try (var server = new ServedDashboard(
                Path.of(readOption(arguments, "--engine")), readOption(arguments, "--origin"), PageFiles.of(page))) {
            server.listen(Path.of(readOption(arguments, "--listen")));
            System.out.println("ready");
            Duration remaining = idle;
            while (remaining.isPositive() && !input.join(remaining)) {
                remaining = idle.minus(server.idleTime());
            }
            // From this line on, the daemon holds new requests for the next process.
            System.out.println("ending");
            Deadline end = Deadline.after(DRAIN_TIMEOUT);
            boolean hasDaemonEnded = input.join(ARRIVAL_TIME);
            while (!hasDaemonEnded && server.hasOpenRequests() && !end.isOver()) {
                hasDaemonEnded = input.join(DRAIN_POLL_INTERVAL);
            }
        }
        System.exit(0);
    }

    private static String readOption(List<String> arguments, String name) {
        int at = arguments.indexOf(name);
        if (at < 0 || at + 1 == arguments.size()) {
            throw new IllegalStateException("no value for %s in %s".formatted(name, arguments));
        }
        return arguments.get(at + 1);
    }

    /// Blocks until the daemon has closed this process's stdin, or has died.
    private static void awaitEndOfInput() {
        try {
            System.in.transferTo(OutputStream.nullOutputStream());
        } catch (IOException _) {
            // A broken pipe means the same as a closed one.
        }
    }
}
