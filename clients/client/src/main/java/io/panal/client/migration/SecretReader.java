package io.panal.client.migration;

import io.panal.api.model.TaskState;
import io.panal.api.request.Operation;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.HttpConnection;
import io.panal.client.engine.RequestPath;
import io.panal.client.json.JsonObject;
import io.panal.client.session.CommandFailure;
import io.panal.client.session.InterruptHook;
import io.panal.client.view.ExecutionView;
import io.panal.client.view.ImageView;
import io.panal.client.view.NodeView;
import io.panal.client.view.SecretView;
import io.panal.client.view.ServiceSpecView;
import io.panal.client.view.TaskView;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Reads the contents of Docker's swarm secrets for a migration to Panal. Only a task can read a secret, so a
/// temporary service mounts the secrets on this manager.
///
/// The contents are streamed through `exec`, and never reach a file or a log. The service's image is built from
/// this host's `cat` and `sleep`, so no registry is contacted and no untrusted program can read the secrets.
final class SecretReader {
    /// The name of the temporary Docker service, and of the service's image.
    private static final String NAME = "panal-secret-reader";
    /// Limits the wait for the temporary secret-reading task to start, and later to disappear.
    private static final Duration START_TIMEOUT = Duration.ofMinutes(2);
    /// The shell command that writes the image's files to stdout as a tar archive: `cat`, `sleep` and the shared
    /// libraries of both.
    private static final String IMAGE_TAR_COMMAND = """
            tar -ch --hard-dereference /bin/cat /bin/sleep \
            $({ ldd /bin/cat; ldd /bin/sleep; } | grep -o '/[^ ]*' | sort -u)""";

    /// The migration's session, which provides progress output, the clock and Docker's address.
    private final MigrationSwarms swarms;
    /// The client for the Docker manager whose secrets are read.
    private final EngineClient docker;
    /// Records that the cleanup has begun, after which the temporary secret-reading service must not be created.
    private boolean isRemoved;

    private SecretReader(MigrationSwarms swarms) {
        this.swarms = swarms;
        this.docker = swarms.docker();
    }

    /// Returns whether the temporary secret-reading service can run on this Docker manager, which requires the
    /// availability `active`.
    static boolean canRun(EngineClient docker) throws IOException {
        return new NodeView(docker.get(Operation.NODE_INSPECT, nodeId(docker)))
                .availability()
                .equals("active");
    }

    /// Returns the swarm node ID of the Docker daemon.
    private static String nodeId(EngineClient docker) throws IOException {
        return docker.info().swarm().nodeId();
    }

    /// Reads the contents of Docker's secrets through a temporary service, and removes the service afterwards,
    /// also on Ctrl-C.
    ///
    /// @return the Base64 contents, by secret name
    static Map<String, String> read(MigrationSwarms swarms, List<SecretView> secrets)
            throws CommandFailure, IOException {
        // A previous command that was killed may have left a reader service behind.
        new SecretReader(swarms).remove();
        Map<String, String> contents = new TreeMap<>();
        if (secrets.isEmpty()) {
            return contents;
        }
        swarms.printLine("Reading secrets through the service %s in Docker".formatted(NAME));
        var reader = new SecretReader(swarms);
        try (var _ = new InterruptHook(reader::remove)) {
            try {
                String container = reader.awaitContainer(reader.createService(secrets));
                for (SecretView secret : secrets) {
                    contents.put(secret.name(), reader.readSecret(container, secret));
                }
            } finally {
                reader.remove();
            }
        }
        return contents;
    }

    /// Imports the reader's image into Docker, and returns the image id.
    private String importImage() throws IOException {
        Process tar = new ProcessBuilder("sh", "-c", IMAGE_TAR_COMMAND)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        RequestPath path =
                RequestPath.of(Operation.IMAGE_CREATE).with("fromSrc", "-").with("repo", NAME);
        try (InputStream archive = tar.getInputStream()) {
            ImageCopies.await(docker.stream(path, ImageCopies.TAR_CONTENT_TYPE, archive, -1));
        }
        return new ImageView(docker.get(Operation.IMAGE_INSPECT, NAME)).id();
    }

    /// Creates a temporary Docker service that mounts the secrets on this manager, so that the secrets' contents
    /// can be read. Returns the service id.
    ///
    /// The task exits after ten minutes, in case this command is killed before the cleanup.
    private synchronized String createService(List<SecretView> secrets) throws IOException {
        if (isRemoved) {
            throw new IOException("interrupted");
        }
        List<?> references = secrets.stream()
                .map(secret -> Map.of(
                        "SecretID", secret.id(),
                        "SecretName", secret.name(),
                        "File", Map.of("Name", secret.id(), "UID", "0", "GID", "0", "Mode", 0400L)))
                .toList();
        ServiceSpecView spec = new ServiceSpecView(
                JsonObject.empty().put("Name", NAME).put("Labels", Map.of(Inventory.TEMPORARY_LABEL, "true")));
        spec.make("TaskTemplate")
                .put("RestartPolicy", Map.of("Condition", "none"))
                .put("LogDriver", Map.of("Name", "none"))
                .make("ContainerSpec")
                .put("Image", importImage())
                .put("Command", List.of("/bin/sleep", "600"))
                .put("StopSignal", "SIGKILL")
                .put("Secrets", references);
        Placements.add(spec, "node.id==" + nodeId(docker));
        return docker.post(Operation.SERVICE_CREATE, spec.map()).id();
    }

    /// Waits until the temporary task that mounts the secrets is running, and returns the container id.
    private String awaitContainer(String service) throws CommandFailure, IOException {
        Duration began = swarms.session().monotonicTime();
        String reason = "";
        while (reason.isEmpty() && !swarms.hasPassed(began, START_TIMEOUT)) {
            swarms.pause();
            for (TaskView task : TaskWaits.tasksOf(docker, List.of(service))) {
                if (task.hasState(TaskState.RUNNING)) {
                    return task.containerId();
                }
                reason = task.error();
            }
        }
        throw CommandFailure.because("could not read the secrets, because Docker did not start %s: %s"
                .formatted(NAME, reason.isEmpty() ? "the time is up" : reason));
    }

    /// Runs `cat` on one mounted secret in the reader's container, and returns the content in Base64.
    ///
    /// `docker cp` would not do: in Docker 20.10.24 it copies a secret as an empty file, and reports success.
    private String readSecret(String container, SecretView secret) throws CommandFailure, IOException {
        String exec = docker.post(
                        RequestPath.of(Operation.CONTAINER_EXEC, container),
                        Map.of("AttachStdout", true, "Cmd", List.of("/bin/cat", "/run/secrets/" + secret.id())))
                .id();
        var content = new ByteArrayOutputStream();
        var body = new ByteArrayInputStream("{}".getBytes(StandardCharsets.UTF_8));
        try (var frames = new DataInputStream(docker.stream(
                RequestPath.of(Operation.EXEC_START, exec), "Content-Type: application/json\r\n", body, 2))) {
            // Each frame has four bytes for its stream, and four for its length.
            while (frames.readNBytes(4).length > 0) {
                byte[] frame = new byte[frames.readInt()];
                frames.readFully(frame);
                content.write(frame);
            }
        }
        ExecutionView result = new ExecutionView(docker.get(Operation.EXEC_INSPECT, exec));
        if (result.isRunning() || result.exitCode() != 0 || content.size() == 0) {
            throw CommandFailure.because(
                    "could not read secret %s from Docker: run this again".formatted(secret.name()));
        }
        return Base64.getEncoder().encodeToString(content.toByteArray());
    }

    /// Removes the reader service and image from Docker. A failure only prints a warning.
    ///
    /// Opens a separate connection, because the Ctrl-C handler may call this method while another request is in
    /// flight.
    private synchronized void remove() {
        isRemoved = true;
        try (var engine = new EngineClient(() -> new HttpConnection(swarms.dockerAddress()), "")) {
            Inventory.removeTemporary(engine);
            Duration began = swarms.session().monotonicTime();
            RequestPath containers = RequestPath.of(Operation.CONTAINER_LIST)
                    .with("all", true)
                    .filter("label", "com.docker.swarm.service.name=" + NAME);
            while (!engine.list(containers).isEmpty() && !swarms.hasPassed(began, START_TIMEOUT)) {
                swarms.pause();
            }
            if (ImageCopies.find(engine, NAME).isPresent()) {
                engine.delete(RequestPath.of(Operation.IMAGE_REMOVE, NAME).with("force", true));
            }
        } catch (IOException | CommandFailure failed) {
            swarms.printLine("Warning: could not remove %s from Docker; the next run does: %s"
                    .formatted(NAME, failed.getMessage()));
        }
    }
}
