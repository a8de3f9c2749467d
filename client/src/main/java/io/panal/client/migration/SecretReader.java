package io.panal.client.migration;

import io.panal.client.engine.EngineClient;
import io.panal.client.engine.HttpConnection;
import io.panal.client.engine.RequestPath;
import io.panal.client.json.JsonObject;
import io.panal.client.session.CommandFailure;
import io.panal.core.access.Operation;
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

/// Reads Docker's secrets, which only a task can: a service mounts them for a moment on this manager.
///
/// Their bytes come through `exec`, and reach neither a file nor a log. The image is made of this host's `cat` and
/// `sleep`, so no registry is asked and no stranger's program sees them.
final class SecretReader {
    private static final String NAME = "panal-secret-reader";
    private static final Duration START_TIMEOUT = Duration.ofMinutes(2);
    private static final String IMAGE_TAR_COMMAND = """
            tar -ch --hard-dereference /bin/cat /bin/sleep \
            $({ ldd /bin/cat; ldd /bin/sleep; } | grep -o '/[^ ]*' | sort -u)""";

    private final MigrationSwarms swarms;
    private final EngineClient docker;
    private boolean isRemoved;

    private SecretReader(MigrationSwarms swarms) {
        this.swarms = swarms;
        this.docker = swarms.docker();
    }

    /// Whether this manager takes tasks.
    static boolean canRun(EngineClient docker) throws IOException {
        return docker.get(Operation.NODE_INSPECT, nodeId(docker))
                .text("Spec.Availability")
                .equals("active");
    }

    private static String nodeId(EngineClient docker) throws IOException {
        return docker.get(Operation.SYSTEM_INFO).text("Swarm.NodeID");
    }

    /// @return the content in Base64, by the secret's name
    static Map<String, String> read(MigrationSwarms swarms, List<JsonObject> secrets) throws CommandFailure, IOException {
        // A killed command may have left its reader.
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
                for (JsonObject secret : secrets) {
                    contents.put(secret.text("Spec.Name"), reader.readSecret(container, secret));
                }
            } finally {
                reader.remove();
            }
        }
        return contents;
    }

    private String importImage() throws IOException {
        Process tar = new ProcessBuilder("sh", "-c", IMAGE_TAR_COMMAND)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        RequestPath path =
                RequestPath.of(Operation.IMAGE_CREATE).with("fromSrc", "-").with("repo", NAME);
        try (InputStream archive = tar.getInputStream()) {
            ImageCopies.await(docker.stream(path, ImageCopies.TAR_CONTENT_TYPE, archive, -1));
        }
        return docker.get(Operation.IMAGE_INSPECT, NAME).text("Id");
    }

    /// The task ends by itself, in case this command is killed.
    private synchronized String createService(List<JsonObject> secrets) throws IOException {
        if (isRemoved) {
            throw new IOException("interrupted");
        }
        List<?> references = secrets.stream()
                .map(secret -> Map.of(
                        "SecretID", secret.text("ID"),
                        "SecretName", secret.text("Spec.Name"),
                        "File", Map.of("Name", secret.text("ID"), "UID", "0", "GID", "0", "Mode", 0400L)))
                .toList();
        JsonObject spec = JsonObject.empty().put("Name", NAME).put("Labels", Map.of(Inventory.TEMPORARY_LABEL, "true"));
        spec.make("TaskTemplate")
                .put("RestartPolicy", Map.of("Condition", "none"))
                .put("LogDriver", Map.of("Name", "none"))
                .make("ContainerSpec")
                .put("Image", importImage())
                .put("Command", List.of("/bin/sleep", "600"))
                .put("StopSignal", "SIGKILL")
                .put("Secrets", references);
        Placements.add(spec, "node.id==" + nodeId(docker));
        return docker.post(Operation.SERVICE_CREATE, spec.map()).text("ID");
    }

    private String awaitContainer(String service) throws CommandFailure, IOException {
        Duration began = swarms.session().monotonicTime();
        String reason = "";
        while (reason.isEmpty() && !swarms.hasPassed(began, START_TIMEOUT)) {
            swarms.pause();
            for (JsonObject task : TaskWaits.tasksOf(docker, List.of(service))) {
                if (task.text("Status.State").equals("running")) {
                    return task.text("Status.ContainerStatus.ContainerID");
                }
                reason = task.text("Status.Err");
            }
        }
        throw CommandFailure.because("could not read the secrets, because Docker did not start %s: %s"
                .formatted(NAME, reason.isEmpty() ? "the time is up" : reason));
    }

    private String readSecret(String container, JsonObject secret) throws CommandFailure, IOException {
        String exec = docker.post(
                        RequestPath.of(Operation.CONTAINER_EXEC, container),
                        Map.of("AttachStdout", true, "Cmd", List.of("/bin/cat", "/run/secrets/" + secret.text("ID"))))
                .text("Id");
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
        JsonObject result = docker.get(Operation.EXEC_INSPECT, exec);
        if (result.isTrue("Running") || result.number("ExitCode") != 0 || content.size() == 0) {
            throw CommandFailure.because(
                    "could not read secret %s from Docker: run this again".formatted(secret.text("Spec.Name")));
        }
        return Base64.getEncoder().encodeToString(content.toByteArray());
    }

    /// Has a connection of its own, because Ctrl-C runs it beside a request.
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
