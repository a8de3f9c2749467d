package io.panal.simulator;

import io.panal.api.model.Service;
import io.panal.api.model.Task;
import io.panal.api.text.ShellWords;
import io.panal.cli.Cli;
import io.panal.cli.command.Session.Dependencies;
import io.panal.cli.command.Session.Streams;
import io.panal.client.engine.DaemonAddress;
import io.panal.client.engine.EngineTransport;
import io.panal.client.engine.Response;
import io.panal.client.engine.UnreachableException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Runs a golden-file test against a simulated swarm: a text with commands, whose output each run regenerates.
///
/// The first line describes the cluster. A line that starts with `> ` is a command: a real `docker` or `panal`
/// command, or a simulator command that injects a fault or advances time. Lines that start with `#` are comments.
public final class Transcript {
    /// Matches the test script's line that sets the cluster's size, such as `nodes 3 managers, 2 workers`.
    private static final Pattern CLUSTER_LINE = Pattern.compile("nodes (\\d+) managers?(?:, (\\d+) workers?)?");
    /// Matches a duration in a test script, such as `500ms` or `2m`.
    private static final Pattern DURATION = Pattern.compile("(\\d+)(ms|s|m|h)");
    /// The prefix that marks a line of the test script as a command.
    private static final String PROMPT = "> ";

    /// The simulated cluster against which the test script runs.
    private final SimulatedSwarm swarm;
    /// The real command line client, connected to the simulated daemons.
    private final Cli cli;
    /// Replaces random IDs in command output with reproducible placeholders.
    private final StableIds labels = new StableIds();
    /// The name of the machine whose daemon receives the script's CLI commands.
    private String currentHost;

    private Transcript(SimulatedSwarm swarm) {
        this.swarm = swarm;
        this.currentHost = swarm.machines().getFirst().name();
        this.cli = new Cli(
                List.of(),
                new Dependencies(
                        this::dial,
                        () -> swarm.world().now(),
                        () -> Duration.between(World.BEGINNING, swarm.world().now()),
                        pause -> swarm.world().advance(pause)));
    }

    /// Executes a transcript's commands on a new simulated swarm.
    ///
    /// @return the transcript with the same commands and their current output
    /// @throws IllegalArgumentException if a command is unknown or malformed
    public static String run(String text, long seed) {
        StringBuilder written = new StringBuilder();
        Optional<Transcript> running = Optional.empty();
        for (String line : text.lines().toList()) {
            Matcher cluster = CLUSTER_LINE.matcher(line);
            if (cluster.matches()) {
                running = Optional.of(new Transcript(swarm(cluster, seed)));
                written.append(line).append("\n\n");
            } else if (running.isPresent() && line.startsWith(PROMPT)) {
                written.append(line).append('\n').append(running.get().run(line.substring(PROMPT.length())));
            } else if (running.isEmpty()) {
                written.append(line).append('\n');
            } else if (line.startsWith("#")) {
                written.append(written.toString().endsWith("\n\n") ? "" : "\n")
                        .append(line)
                        .append('\n');
            }
        }
        return written.toString();
    }

    /// Creates a simulated swarm with the manager and worker counts from a matched [#CLUSTER_LINE].
    private static SimulatedSwarm swarm(Matcher cluster, long seed) {
        String workers = Optional.ofNullable(cluster.group(2)).orElse("0");
        return SimulatedSwarm.of(new World(seed), Integer.parseInt(cluster.group(1)), Integer.parseInt(workers));
    }

    /// Executes one CLI or simulator command of a test script, and returns the output.
    private String run(String line) {
        List<String> words = ShellWords.split(line)
                .orElseThrow(() -> new IllegalArgumentException("a quote is not closed in: " + line));
        String verb = words.getFirst();
        List<String> rest = words.subList(1, words.size());
        return switch (verb) {
            case "docker", "panal" -> runCli(rest);
            case "settle" -> runWithoutOutput(swarm::settle);
            case "advance" -> runWithoutOutput(() -> swarm.world().advance(parseDuration(rest.getFirst())));
            case "on" ->
                runWithoutOutput(() -> currentHost = machine(rest.getFirst()).name());
            case "crash" -> runWithoutOutput(() -> swarm.crash(machine(rest.getFirst())));
            case "restart" -> runWithoutOutput(() -> swarm.restart(machine(rest.getFirst())));
            case "partition" -> runWithoutOutput(() -> swarm.partition(parsePartitions(rest)));
            case "heal" -> runWithoutOutput(swarm::heal);
            case "kill" -> runWithoutOutput(() -> swarm.kill(findLiveTask(rest.getFirst())));
            case "image" -> runWithoutOutput(() -> configureImage(rest));
            default -> throw new IllegalArgumentException("no such command in a transcript: " + line);
        };
    }

    /// Runs a simulator command, and returns an empty string as the command's output.
    private static String runWithoutOutput(Runnable action) {
        action.run();
        return "";
    }

    /// Runs a CLI command against the simulated swarm, and returns the output with stable IDs and any non-zero
    /// exit code.
    private String runCli(List<String> words) {
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        var stream = new PrintStream(printed, true, StandardCharsets.UTF_8);
        int exitCode = cli.run(
                words,
                Map.of("DOCKER_HOST", "tcp://" + currentHost, "HOME", "/nowhere"),
                new Streams(InputStream.nullInputStream(), stream, stream, false));
        labels.registerIds(swarm.view());
        String text = labels.replaceIds(printed.toString(StandardCharsets.UTF_8));
        String end = text.isEmpty() || text.endsWith("\n") ? "" : "\n";
        return text + end + (exitCode == 0 ? "" : "exit code " + exitCode + "\n");
    }

    /// Returns a connection to the simulated daemon at the address. For an unknown host, every request fails.
    private EngineTransport dial(DaemonAddress endpoint) {
        String host = endpoint.place() instanceof DaemonAddress.Transport.Tcp tcp ? tcp.host() : "";
        return swarm.machine(host)
                .<EngineTransport>map(machine -> new SimulatedEngine(swarm, machine))
                .orElseGet(() -> new UnreachableTransport(endpoint.name()));
    }

    /// The transport for a daemon address that matches no simulated machine, on which every request fails.
    private record UnreachableTransport(String name) implements EngineTransport {
        @Override
        public Response send(String method, String path, String headers, byte[] body) throws IOException {
            throw new UnreachableException(
                    "Cannot connect to the Docker daemon at " + name + ". Is the docker daemon running?");
        }

        @Override
        public void close() {}
    }

    /// Returns the simulated machine with the given host name, which must exist.
    private SimulatedMachine machine(String name) {
        return swarm.machine(name).orElseThrow(() -> new IllegalArgumentException("no machine is called " + name));
    }

    /// Parses machine names into network partitions, which a vertical bar separates.
    private List<List<SimulatedMachine>> parsePartitions(List<String> words) {
        List<List<SimulatedMachine>> groups = new ArrayList<>();
        groups.add(new ArrayList<>());
        for (String word : words) {
            if (word.equals("|")) {
                groups.add(new ArrayList<>());
            } else {
                groups.getLast().add(machine(word));
            }
        }
        return groups;
    }

    /// Returns the live task of a service's slot.
    ///
    /// @param name the service and the slot, such as `web.1`
    private Task findLiveTask(String name) {
        int dot = name.lastIndexOf('.');
        Service service = swarm.view()
                .serviceNamed(name.substring(0, dot))
                .orElseThrow(() -> new IllegalArgumentException("no service for " + name));
        return swarm.view().tasksOf(service.id()).stream()
                .filter(task -> task.isLive() && task.origin().slot() == Integer.parseInt(name.substring(dot + 1)))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no task runs as " + name));
    }

    /// Executes a transcript command that scripts an image's behaviour: `image NAME refused WHY`,
    /// `image NAME exits CODE after SPAN`, `image NAME healthy after SPAN`, `image NAME unhealthy after SPAN` or
    /// `image NAME runs`.
    private void configureImage(List<String> words) {
        String name = words.getFirst();
        switch (words.get(1)) {
            case "refused" -> swarm.images().configure(name, new ImageBehaviour.Script.PullFails(words.get(2)));
            case "exits" ->
                swarm.images()
                        .configure(
                                name,
                                new ImageBehaviour.Script.Exits(
                                        Integer.parseInt(words.get(2)), parseDuration(words.getLast())));
            case "healthy" ->
                swarm.images()
                        .configure(
                                name,
                                new ImageBehaviour.Script.HealthCheck(
                                        Optional.of(parseDuration(words.getLast())), Optional.empty()));
            case "unhealthy" ->
                swarm.images()
                        .configure(
                                name,
                                new ImageBehaviour.Script.HealthCheck(
                                        Optional.empty(), Optional.of(parseDuration(words.getLast()))));
            case "runs" -> swarm.images().reset(name);
            default -> throw new IllegalArgumentException("the behaviour of image " + name + "? " + words);
        }
    }

    private static Duration parseDuration(String text) {
        Matcher span = DURATION.matcher(text);
        if (!span.matches()) {
            throw new IllegalArgumentException("not a duration: " + text);
        }
        long count = Long.parseLong(span.group(1));
        return switch (span.group(2)) {
            case "ms" -> Duration.ofMillis(count);
            case "s" -> Duration.ofSeconds(count);
            case "m" -> Duration.ofMinutes(count);
            default -> Duration.ofHours(count);
        };
    }
}
