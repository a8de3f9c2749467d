package io.panal.program.selftest;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.panal.kernel.system.Interrupts;
import io.panal.kernel.system.NetworkNamespace;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/// The self-test's temporary nodes on a private network. A supervisor process, the script `sandbox.sh`, creates
/// and removes the nodes.
final class TestCluster implements AutoCloseable {
    /// The prefix of the nodes' IP addresses, which matches the scripts. The range is reserved for documentation
    /// (RFC 5737).
    static final String SUBNET = "198.51.100.";

    /// The `PATH` of the test nodes: the caller's value plus the system directories.
    private static final String SEARCH_PATH = Objects.requireNonNullElse(System.getenv("PATH"), "/usr/local/bin")
            + ":/usr/local/sbin:/usr/sbin:/usr/bin:/sbin:/bin";
    /// The longest wait for the removal of the test nodes.
    private static final Duration CLEANUP_TIMEOUT = Duration.ofMinutes(1);
    /// The connect timeout toward the test nodes; reads may take five times as long.
    private static final int SOCKET_TIMEOUT_MILLIS = 1000;

    /// The `sandbox.sh` process that creates the test nodes, and cleans up when stdin closes.
    private final Process supervisor;
    /// The temporary directory with the data of all test nodes.
    private final Path directory;
    /// The private network namespace from which the test nodes are reachable.
    private final NetworkNamespace network;
    private final List<TestNode> nodes = new ArrayList<>();
    /// Indicates that the removal of the test nodes has begun.
    private volatile boolean isClosing;

    /// Wraps the nodes that a supervisor has started.
    ///
    /// @param ready the words of the supervisor's line `ready PID... DIRECTORY`
    private TestCluster(Process supervisor, List<String> ready) {
        this.supervisor = supervisor;
        directory = Path.of(ready.getLast());
        network = new NetworkNamespace(Path.of("/proc", ready.get(1), "ns/net"));
        for (String pid : ready.subList(2, ready.size() - 1)) {
            nodes.add(new TestNode(nodes.size() + 1, Long.parseLong(pid), directory));
        }
    }

    /// Starts the nodes, without waiting for the daemons to respond.
    ///
    /// @param parent the directory in which a temporary directory with all node data is created
    /// @param launcher the program `panal`
    /// @throws IOException if the directory, the namespaces or the network devices cannot be created
    static TestCluster start(Path parent, Path launcher, int nodeCount) throws IOException {
        return awaitReady(startSupervisor(parent, launcher, nodeCount), nodeCount);
    }

    /// Launches `sandbox.sh`, which creates the test nodes, in a new network namespace.
    ///
    /// @param parent the directory for temporary data
    /// @param launcher the program `panal`
    private static Process startSupervisor(Path parent, Path launcher, int nodeCount) throws IOException {
        List<String> command = new ArrayList<>(List.of("setsid", "--wait", "unshare", "--net", "--", "sh", "-c"));
        command.addAll(List.of(readResource("sandbox.sh"), "panal-selftest", parent.toString()));
        command.addAll(List.of(readResource("node.sh"), launcher.toString(), Integer.toString(nodeCount)));
        var builder = new ProcessBuilder(command).redirectErrorStream(true).directory(new File("/"));
        builder.environment().clear();
        builder.environment().putAll(Map.of("PATH", SEARCH_PATH, "JAVA_HOME", System.getProperty("java.home")));
        return builder.start();
    }

    /// Waits until the setup script reports that the test nodes exist, or fails with the script's output.
    private static TestCluster awaitReady(Process supervisor, int nodeCount) throws IOException {
        BufferedReader output = supervisor.inputReader(UTF_8);
        List<String> errors = new ArrayList<>();
        for (String line = output.readLine(); line != null; line = output.readLine()) {
            if (line.startsWith("ready ")) {
                return new TestCluster(supervisor, List.of(line.split(" ", nodeCount + 3)));
            }
            errors.add(line);
        }
        throw new IOException("could not create the test's nodes: " + String.join("; ", errors));
    }

    /// Reads a bundled self-test script from the class path.
    static String readResource(String name) throws IOException {
        try (InputStream resource = TestCluster.class.getResourceAsStream(name)) {
            return new String(Objects.requireNonNull(resource, name).readAllBytes(), UTF_8);
        }
    }

    /// Finds an executable on the `PATH` that the test's nodes use.
    static Optional<Path> findProgram(String name) {
        return Stream.of(SEARCH_PATH.split(":"))
                .map(directory -> Path.of(directory, name))
                .filter(program -> program.isAbsolute() && Files.isExecutable(program))
                .findFirst();
    }

    List<TestNode> nodes() {
        return List.copyOf(nodes);
    }

    TestNode manager() {
        return nodes.getFirst();
    }

    TestNode worker() {
        return nodes.getLast();
    }

    /// Returns the temporary directory, which has the same path on all nodes.
    Path directory() {
        return directory;
    }

    /// Opens a TCP connection from inside the nodes' private network. The caller closes the socket.
    Socket connect(String address, int port) throws IOException {
        Socket socket = network.enter(SocketChannel::open).socket();
        try {
            socket.connect(new InetSocketAddress(address, port), SOCKET_TIMEOUT_MILLIS);
            socket.setSoTimeout(5 * SOCKET_TIMEOUT_MILLIS);
            return socket;
        } catch (IOException failure) {
            socket.close();
            throw failure;
        }
    }

    /// Returns whether the removal of the nodes has begun. A check that fails afterwards indicates no fault of the
    /// server.
    boolean isClosing() {
        return isClosing;
    }

    /// Returns whether the nodes still exist. The nodes end with the supervisor process.
    boolean isAlive() {
        return supervisor.isAlive();
    }

    /// Closes a supervisor's stdin, which triggers the cleanup, and returns whether the supervisor has exited in
    /// time.
    private static boolean stop(Process supervisor) throws IOException {
        supervisor.getOutputStream().close();
        return Interrupts.callOrFail(() -> supervisor.waitFor(CLEANUP_TIMEOUT), "cleanup was interrupted");
    }

    /// Removes the nodes, and waits for the removal. Idempotent and thread-safe.
    ///
    /// @throws IOException if the nodes' directory remains
    @Override
    public synchronized void close() throws IOException {
        isClosing = true;
        if (stop(supervisor) && Files.exists(directory)) {
            // The supervisor was killed. A new supervisor without nodes removes the leftovers.
            boolean _ = stop(startSupervisor(directory.resolveSibling(""), Path.of("/bin/false"), 0));
        }
        if (Files.exists(directory)) {
            throw new IOException("could not remove %s; the next `panal selftest` tries again".formatted(directory));
        }
    }
}
