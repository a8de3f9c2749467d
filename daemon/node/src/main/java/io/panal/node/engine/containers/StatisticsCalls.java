package io.panal.node.engine.containers;

import io.panal.api.codec.Codec;
import io.panal.containers.lifecycle.Containers;
import io.panal.containers.lifecycle.FileChange;
import io.panal.containers.plan.Container;
import io.panal.containers.plan.ContainerState;
import io.panal.containers.plan.ContainersException;
import io.panal.http.Call;
import io.panal.http.Exchange;
import io.panal.http.HttpRefusal;
import io.panal.http.Router;
import io.panal.kernel.system.CgroupLimits;
import io.panal.node.engine.formats.JsonBodies;
import io.panal.node.host.ContainerEventPublisher;
import io.panal.node.host.ContainerLookup;
import io.panal.node.host.ContainerServices;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// Handles `docker top`, `stats` and `diff`: the processes, resource usage and changed files of containers.
public final class StatisticsCalls {
    /// The time between the samples of `docker stats`.
    private static final Duration SAMPLE_INTERVAL = Duration.ofSeconds(1);
    /// The size limit for the process list of `docker top`.
    private static final int TOP_OUTPUT_BYTES_MAX = 2 << 20;
    /// The length at which `docker top` truncates a line of `ps` output.
    private static final int TOP_LINE_BYTES_MAX = 128 << 10;
    /// The first minor API version whose stats have the field `os_type`.
    private static final int WITH_OS_TYPE = 52;
    /// The unit of CPU times in `/proc/stat`, known as `USER_HZ`.
    private static final long TICKS_PER_SECOND = 100;
    /// Go's zero time, which is reported as the time of a missing sample.
    private static final String ZERO_TIME = "0001-01-01T00:00:00Z";

    /// Looks up the container for `docker top`.
    private final ContainerServices host;
    private final Containers containers;
    private final ContainerLookup lookup;
    /// Publishes the `top` event for `docker events`.
    private final ContainerEventPublisher watch;

    /// Creates the handlers that report on this host's containers.
    public StatisticsCalls(ContainerServices host) {
        this.host = host;
        this.containers = host.containers();
        this.lookup = host.lookup();
        this.watch = host.watch();
    }

    /// Registers the handlers of a container's `/top`, `/changes` and `/stats`.
    public void routes(Router router) {
        router.on("GET", "/containers/{name}/top", this::top)
                .on("GET", "/containers/{name}/changes", this::listChangedFiles)
                .on("GET", "/containers/{name}/stats", this::stats);
    }

    /// Handles `docker diff`, which lists the changes in a container's writable layer.
    private void listChangedFiles(Call call) throws IOException {
        Container container = lookup.require(call.name("name"));
        ArrayNode list = JsonBodies.object().putArray("changes");
        for (FileChange change : containers.files().changedFiles(container.id())) {
            list.addObject()
                    .put("Path", change.path())
                    .put("Kind", change.kind().number());
        }
        JsonBodies.respondJson(call, 200, list);
    }

    /// Handles `docker top`: runs `ps` on the host, and keeps the rows of the container's processes.
    private void top(Call call) throws IOException, InterruptedException {
        Container container = host.requireSettled(call.name("name"));
        if (!container.state().isRunning()) {
            throw new HttpRefusal(409, "container %s is not running".formatted(container.id()));
        }
        List<String> command = new ArrayList<>(List.of("ps"));
        String psArguments = call.query().text("ps_args");
        command.addAll(Arrays.asList(
                (psArguments.isEmpty() ? "-ef" : psArguments).strip().split("\\s+")));
        Set<String> pids =
                containers.pids(container.id()).stream().map(String::valueOf).collect(Collectors.toSet());
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        try (InputStream output = process.getInputStream()) {
            process.getOutputStream().close();
            String header = readLine(output).orElse("");
            List<String> titles = List.of(header.strip().split("\\s+"));
            ObjectNode node = JsonBodies.object();
            node.set("Processes", readProcessRows(output, titles, pids));
            node.set("Titles", Codec.JSON.tree(titles));
            if (process.waitFor() != 0 || header.isEmpty()) {
                throw new HttpRefusal(500, "error running ps: " + header);
            }
            if (!titles.contains("PID")) {
                throw new HttpRefusal(400, "Couldn't find PID field in ps output");
            }
            watch.publishLater(container, "top", Map.of(), Instant.now());
            JsonBodies.respondJson(call, 200, node);
        } finally {
            process.destroy();
        }
    }

    /// Returns the rows of the `ps` output that belong to the given PIDs.
    ///
    /// @throws HttpRefusal if the rows exceed 2 MiB; the size is limited because containers control the command
    ///     lines
    private static ArrayNode readProcessRows(InputStream output, List<String> titles, Set<String> pids)
            throws IOException {
        ArrayNode processes = JsonBodies.object().putArray("Processes");
        int pid = titles.indexOf("PID");
        long bytes = 0;
        for (Optional<String> line = readLine(output); line.isPresent(); line = readLine(output)) {
            String[] fields = line.get().strip().split("\\s+", titles.size());
            if (pid >= 0 && fields.length > pid && pids.contains(fields[pid])) {
                bytes += line.get().length();
                if (bytes > TOP_OUTPUT_BYTES_MAX) {
                    throw new HttpRefusal(
                            500, "the list of processes exceeds 2 MiB: leave out their arguments, with -o pid,comm");
                }
                processes.add(Codec.JSON.tree(fields));
            }
        }
        return processes;
    }

    /// Reads the next line, truncated to 128 KiB; empty at the end of the stream.
    private static Optional<String> readLine(InputStream output) throws IOException {
        var line = new ByteArrayOutputStream();
        int next;
        while ((next = output.read()) >= 0 && next != '\n') {
            if (line.size() < TOP_LINE_BYTES_MAX) {
                line.write(next);
            }
        }
        return next < 0 && line.size() == 0 ? Optional.empty() : Optional.of(line.toString(StandardCharsets.UTF_8));
    }

    /// Handles `docker stats`: sends a container's resource usage once, or every second.
    private void stats(Call call) throws IOException, InterruptedException {
        Container container = lookup.require(call.name("name"));
        boolean stream = call.query().isSet("stream", true);
        boolean oneShot = call.version().isAtLeast(41) && call.query().isSet("one-shot");
        if (stream && oneShot) {
            throw new HttpRefusal(400, "cannot have stream=true and one-shot=true");
        }
        Optional<ContainerStatsSample> before = oneShot ? Optional.empty() : sample(container);
        if (!stream) {
            if (!oneShot) {
                Thread.sleep(SAMPLE_INTERVAL);
            }
            // The headers go out with the body, because the docker client (28.2) fails if the body comes 2 s later.
            call.exchange().respondJson(200, formatStatsLine(call, container, before, sample(container)));
            return;
        }
        try (OutputStream out = call.exchange().stream(200, Exchange.JSON)) {
            do {
                Thread.sleep(SAMPLE_INTERVAL);
                Optional<ContainerStatsSample> now = sample(container);
                out.write(formatStatsLine(call, container, before, now));
                out.flush();
                before = now;
            } while (containers.find(container.id()).isPresent());
        }
    }

    /// Formats two consecutive samples as one line of JSON, with the fields of the call's API version.
    private static byte[] formatStatsLine(
            Call call, Container container, Optional<ContainerStatsSample> before, Optional<ContainerStatsSample> now) {
        ObjectNode json = toStatsJson(container, before, now);
        if (call.version().isAtLeast(WITH_OS_TYPE)) {
            json.put("os_type", "linux");
        }
        return (json + "\n").getBytes(StandardCharsets.UTF_8);
    }

    /// Measures a container's current resource usage; empty if the container is not running.
    private Optional<ContainerStatsSample> sample(Container container) throws IOException {
        Optional<Container> known = containers.find(container.id());
        if (known.isEmpty() || !(known.get().state() instanceof ContainerState.Running running)) {
            return Optional.empty();
        }
        try {
            return Optional.of(new ContainerStatsSample(
                    containers.statistics(container.id()),
                    hostCpuNanos(),
                    CgroupLimits.memoryBytes(),
                    traffic(running.pid())));
        } catch (ContainersException refused) {
            return switch (refused.reason()) {
                // The container has just ended.
                case MISSING, CONFLICT -> Optional.empty();
                case INVALID, FAILED, UNAVAILABLE -> throw refused;
            };
        }
    }

    /// Returns the network counters of a process by interface; empty if the process has just exited, so that the
    /// files in `/proc` are missing or unreadable.
    private static SortedMap<String, InterfaceCounters> traffic(int pid) {
        try {
            return InterfaceCounters.of(pid);
        } catch (IOException ended) {
            return new TreeMap<>();
        }
    }

    /// Returns the host's CPU time since boot, summed over all cores and including idle time.
    private static long hostCpuNanos() throws IOException {
        String total = Files.readAllLines(Path.of("/proc/stat")).getFirst();
        long ticks = Arrays.stream(total.split("\\s+"))
                .skip(1)
                .limit(8)
                .mapToLong(Long::parseLong)
                .sum();
        return ticks * (1_000_000_000L / TICKS_PER_SECOND);
    }

    private static ObjectNode toStatsJson(
            Container container, Optional<ContainerStatsSample> before, Optional<ContainerStatsSample> now) {
        ObjectNode node = JsonBodies.object();
        node.put("name", "/" + container.plan().name());
        node.put("id", container.id());
        node.put("read", formatSampleTime(now));
        node.put("preread", formatSampleTime(before));
        ContainerStatsSample.putStats(node, before, now);
        return node;
    }

    private static String formatSampleTime(Optional<ContainerStatsSample> measured) {
        return measured.map(one -> one.container().at().toString()).orElse(ZERO_TIME);
    }
}
