package io.panal.program;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Exercises a daemon for a minute after a build, as the training run for the JVM's class cache.
///
/// Each start loads all classes of a cache into memory, so workers have a separate cache without the managers'
/// classes. The daemon is a separate process that records the loaded classes. This program acts as the daemon's
/// client, in an otherwise empty network namespace.
public final class DaemonRehearsal {
    /// The JVM flag that makes a process write an AOT class cache on exit.
    private static final String CACHE_OUTPUT_OPTION = "-XX:AOTCacheOutput=";
    /// The temporary manager's IP address in the JVM class cache training run.
    private static final String MANAGER_ADDRESS = "10.254.254.1";
    /// The temporary worker's IP address in the JVM class cache training run.
    private static final String WORKER_ADDRESS = "10.254.254.2";
    /// The interface that links the manager and the worker in the class cache training run.
    private static final String VETH_NAME = "rehearsal";
    /// An image in a registry that does not exist, so that the pull fails and the task is rejected.
    private static final String UNREACHABLE_IMAGE = "127.0.0.1:1/none";
    /// Limits a wait in the training run that fills the JVM's class cache. The run creates a sample service, and
    /// waits until the service's task is rejected.
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private DaemonRehearsal() {}

    /// Exercises a manager or worker daemon, so that the JVM's class cache records the classes in use.
    ///
    /// @param args the role, `manager` or `worker`, followed by the command that runs `panal` and records the
    ///     classes
    public static void main(String[] args) throws IOException, InterruptedException {
        List<String> program = List.of(args).subList(1, args.length);
        runOrFail("ip", "link", "set", "lo", "up");
        if (args[0].equals("manager")) {
            rehearseManager(program);
        } else {
            rehearseWorker(program);
        }
    }

    /// Runs typical swarm commands on a temporary manager, to train the JVM's class cache.
    ///
    /// @param program the command that runs `panal`
    private static void rehearseManager(List<String> program) throws IOException {
        try (var daemon = RehearsedDaemon.start(program)) {
            daemon.awaitStart();
            daemon.runCommand("version");
            daemon.runCommand("swarm", "init", "--advertise-addr", "127.0.0.1");
            daemon.runCommand("info");
            daemon.runCommand("node", "ls");
            daemon.runCommand(
                    "service", "create", "--detach", "--name", "one", "--publish", "8000:80", UNREACHABLE_IMAGE);
            daemon.runCommand("service", "ls");
            daemon.runCommand("service", "ps", "one");
            daemon.runCommand("service", "scale", "--detach", "one=2");
            daemon.runCommand("service", "inspect", "one");
            daemon.runCommand("service", "rm", "one");
            daemon.runCommand("swarm", "join-token", "worker");
            daemon.runCommand("node", "inspect", "self");
            daemon.runCommand("swarm", "leave", "--force");
        }
    }

    /// Joins a temporary worker to a swarm and assigns a task, to train the JVM's class cache. The manager runs as
    /// another process, in another network namespace.
    private static void rehearseWorker(List<String> program) throws IOException, InterruptedException {
        List<String> other = new ArrayList<>(List.of("unshare", "--net", "--"));
        program.stream().filter(word -> !word.startsWith(CACHE_OUTPUT_OPTION)).forEach(other::add);
        try (var manager = RehearsedDaemon.start(other);
                var worker = RehearsedDaemon.start(program)) {
            manager.awaitStart();
            worker.awaitStart();
            connect(Long.toString(manager.pid()));
            manager.runCommand("swarm", "init", "--advertise-addr", MANAGER_ADDRESS);
            String token =
                    manager.runCommand("swarm", "join-token", "-q", "worker").strip();
            worker.runCommand("version");
            worker.runCommand("swarm", "join", "--token", token, "--advertise-addr", WORKER_ADDRESS, MANAGER_ADDRESS);
            worker.runCommand("info");
            manager.runCommand(
                    "service",
                    "create",
                    "--detach",
                    "--name",
                    "one",
                    "--publish",
                    "8000:80",
                    "--constraint",
                    "node.role==worker",
                    UNREACHABLE_IMAGE);
            boolean _ = RehearsedDaemon.pollUntil(
                    TIMEOUT, () -> manager.runCommand("service", "ps", "one").contains("Rejected"));
            manager.runCommand("service", "rm", "one");
            worker.runCommand("swarm", "leave");
            worker.stop();
            manager.runCommand("swarm", "leave", "--force");
            manager.stop();
        }
    }

    /// Connects this network namespace to the namespace of the manager's process, with a veth pair.
    private static void connect(String managerPid) throws IOException, InterruptedException {
        runOrFail("ip", "link", "add", VETH_NAME, "type", "veth", "peer", "name", VETH_NAME, "netns", managerPid);
        runOrFail("ip", "address", "add", WORKER_ADDRESS + "/24", "dev", VETH_NAME);
        runOrFail("ip", "link", "set", VETH_NAME, "up");
        for (List<String> ipArguments : List.of(
                List.of("link", "set", "lo", "up"),
                List.of("address", "add", MANAGER_ADDRESS + "/24", "dev", VETH_NAME),
                List.of("link", "set", VETH_NAME, "up"))) {
            runOrFail(Stream.concat(Stream.of("nsenter", "--target", managerPid, "--net", "ip"), ipArguments.stream())
                    .toArray(String[]::new));
        }
    }

    /// Runs an external command, and fails on a nonzero exit code.
    private static void runOrFail(String... command) throws IOException, InterruptedException {
        int exit = new ProcessBuilder(command).inheritIO().start().waitFor();
        if (exit != 0) {
            throw new IOException("%s: exit code %d".formatted(String.join(" ", command), exit));
        }
    }
}
