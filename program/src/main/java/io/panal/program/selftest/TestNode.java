package io.panal.program.selftest;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.panal.cli.Cli;
import io.panal.cli.command.Session;
import io.panal.client.engine.DaemonAddress;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.HttpConnection;
import io.panal.client.json.Json;
import io.panal.client.json.JsonObject;
import io.panal.client.progress.FrameReader;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.ExecutionView;
import io.panal.client.view.ProgressView;
import io.panal.containers.fence.Freezer;
import io.panal.kernel.system.CommandLines;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// A node of the self-test, with the requests that the checks send to the node's daemon.
///
/// @param number the node's number: 1 for the manager, 2 for the worker
/// @param pid the PID of the process that holds the node's namespaces
/// @param clusterDirectory the temporary directory of all nodes, whose name is also the name of the nodes' cgroup
record TestNode(int number, long pid, Path clusterDirectory) {
    /// The exit code of a command in a container, with the combined stdout and stderr.
    record ExecResult(long exitCode, String output) {}

    String name() {
        return "node-" + number;
    }

    /// Returns the node's IP address in the self-test's private network.
    String address() {
        return TestCluster.SUBNET + number;
    }

    /// Returns the daemon's `--exec-root`, as a path that is valid outside the node's mount namespace.
    Path execRoot() {
        return Path.of("/proc/%d/root/run/selftest".formatted(pid));
    }

    /// Returns the directory with the node's volumes.
    Path volumes() {
        return clusterDirectory.resolve(name()).resolve("data/volumes");
    }

    /// Returns the directory of a container's cgroup; under cgroup v1, the directory in the freezer hierarchy.
    Path cgroup(String containerId) {
        return Freezer.of("/%s/%s/%s".formatted(clusterDirectory.getFileName(), name(), containerId))
                .directory();
    }

    boolean hasDaemonEnded() {
        return ProcessHandle.of(pid).map(CommandLines::of).orElse("").isEmpty()
                || Files.exists(execRoot().resolveSibling("daemon-ended"));
    }

    /// Sends SIGKILL to the node's daemon. The containers keep running.
    void killDaemon() {
        ProcessHandle.of(pid).stream()
                .flatMap(ProcessHandle::descendants)
                .filter(process -> process.info().command().orElse("").endsWith("/java"))
                .forEach(ProcessHandle::destroyForcibly);
    }

    /// Returns the last warnings and errors in the daemon's log.
    List<String> readWarnings(int countMax) throws IOException {
        List<String> lines = new String(
                        Files.readAllBytes(clusterDirectory.resolve(name()).resolve("log")), UTF_8)
                .lines()
                .filter(line -> !line.matches("\\S+ info .*|Picked up .*|\\s.*|"))
                .toList();
        return lines.subList(Math.max(0, lines.size() - countMax), lines.size());
    }

    /// Returns the `unix://` URL of the node's Engine API.
    private String socket() {
        return "unix://" + execRoot().resolve("docker.sock");
    }

    /// Runs a `panal` command against this node, and returns stdout.
    ///
    /// @param command the arguments, separated by spaces
    /// @param operands the additional arguments, which may contain spaces
    /// @throws IOException with the command's stderr, if the exit code is not 0
    String panal(String command, String... operands) throws IOException {
        var out = new ByteArrayOutputStream();
        var err = new ByteArrayOutputStream();
        var streams = new Session.Streams(
                InputStream.nullInputStream(),
                new PrintStream(out, true, UTF_8),
                new PrintStream(err, true, UTF_8),
                false);
        List<String> words = Stream.concat(Stream.of(command.split(" ")), Stream.of(operands))
                .toList();
        var environment = Map.of("DOCKER_HOST", socket(), "DOCKER_CONFIG", clusterDirectory.toString());
        if (new Cli(List.of()).run(words, environment, streams) != 0) {
            throw new IOException(err.toString(UTF_8).strip());
        }
        return out.toString(UTF_8).strip();
    }

    /// Sends a request to the Engine API, and returns the body of the response.
    ///
    /// @throws IOException with the daemon's message, if the status is an error
    byte[] send(String method, String path, byte[] body) throws IOException {
        try (var connection = new HttpConnection(DaemonAddress.parse(socket(), Optional.empty()))) {
            return EngineClient.requireSuccess(connection.send(method, "/v" + EngineClient.NEWEST + path, "", body))
                    .body()
                    .readAllBytes();
        }
    }

    /// Sends a `GET` to the node's Engine API, and returns the raw body.
    byte[] download(String path) throws IOException {
        return send("GET", path, new byte[0]);
    }

    /// Sends a `GET` to the node's Engine API, and parses the JSON response.
    JsonObject get(String path) throws IOException {
        return JsonObject.of(Json.read(download(path)));
    }

    /// Posts JSON to the node's Engine API, and parses any response.
    JsonObject post(String path, Map<String, ?> body) throws IOException {
        byte[] response = send(
                "POST", path, body.isEmpty() ? new byte[0] : Json.compact(body).getBytes(UTF_8));
        return response.length == 0 ? JsonObject.empty() : JsonObject.of(Json.read(response));
    }

    /// Posts an archive to an API route that streams progress, and fails if the stream contains an error.
    void upload(String path, byte[] archive) throws IOException {
        try (var messages = Json.sequence(new ByteArrayInputStream(send("POST", path, archive)))) {
            for (Object message = messages.next(); message != null; message = messages.next()) {
                var progress = new ProgressView(JsonObject.of(message));
                if (progress.hasErrorDetail()) {
                    throw new IOException(progress.errorMessage());
                }
            }
        }
    }

    /// Creates and starts a container that runs the probe script, and returns the container's ID.
    ///
    /// @param hostConfig the API's `HostConfig`; without a `NetworkMode`, the container has no network
    String startContainer(String name, String image, Map<String, ?> hostConfig, String arguments) throws IOException {
        Map<String, Object> host = new TreeMap<>(hostConfig);
        host.putIfAbsent("NetworkMode", "none");
        var request = Map.of("Image", image, "Cmd", ProbeImage.command(arguments), "HostConfig", host);
        String id = post("/containers/create?name=" + name, request).text("Id");
        post("/containers/%s/start".formatted(id), Map.of());
        return id;
    }

    /// Runs the probe script in a running container, as `docker exec` does, and waits for the exit.
    ExecResult execute(String container, String arguments) throws IOException {
        var request = Map.of("Cmd", ProbeImage.command(arguments), "AttachStdout", true, "AttachStderr", true);
        String id = post("/containers/%s/exec".formatted(container), request).text("Id");
        var frames = new ByteArrayInputStream(send("POST", "/exec/%s/start".formatted(id), "{}".getBytes(UTF_8)));
        var output = new StringBuilder();
        try {
            for (var frame = FrameReader.next(frames); frame.isPresent(); frame = FrameReader.next(frames)) {
                output.append(frame.get().line());
            }
        } catch (CommandFailure failure) {
            throw new IOException(failure.text(), failure);
        }
        return new ExecResult(
                new ExecutionView(get("/exec/%s/json".formatted(id))).exitCode(),
                output.toString().strip());
    }
}
