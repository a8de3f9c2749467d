package io.panal.volumes.docker;

import io.panal.api.codec.Codec;
import io.panal.http.OutboundRequest;
import io.panal.http.ParsedResponse;
import io.panal.kernel.system.Interrupts;
import io.panal.kernel.system.ParallelQueries;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import tools.jackson.databind.JsonNode;

/// Queries the local dockerd over its Unix socket for volumes and containers, and creates volumes there. Requests
/// have no API version, so that every Docker release accepts them.
record DockerEngine(Path socket) {
    /// The time that dockerd has to respond to a request.
    private static final Duration TIMEOUT = Duration.ofSeconds(15);
    /// The Docker container states that count as not running.
    private static final List<String> STOPPED_STATES = List.of("created", "exited", "dead", "removing");

    /// The maximum number of Docker containers to report, so that the report fits into one message between nodes
    /// together with the volumes.
    private static final int CONTAINERS_MAX = 300;

    /// A volume as Docker's Engine API describes it.
    ///
    /// @param mountpoint the path of the volume's data directory
    record VolumeInfo(String name, String driver, String mountpoint, Map<String, String> labels) {
        /// Returns whether the volume uses Docker's `local` driver, and not a plugin.
        boolean isLocal() {
            return driver.equals("local");
        }
    }

    /// The body of Docker's response to `GET /volumes`.
    private record VolumeList(List<VolumeInfo> volumes) {}

    /// Lists all volumes of the local dockerd.
    List<VolumeInfo> volumes() throws IOException {
        return call("GET /volumes", new byte[0], VolumeList.class)
                .map(VolumeList::volumes)
                .orElse(List.of());
    }

    /// Inspects the named volume in the local dockerd; empty if there is no such volume.
    Optional<VolumeInfo> find(String name) throws IOException {
        return call("GET /volumes/" + name, new byte[0], VolumeInfo.class);
    }

    /// Creates a volume in the local dockerd, or returns the existing volume of that name.
    VolumeInfo create(String name, Map<String, String> labels) throws IOException {
        return call("POST /volumes/create", Codec.JSON.write(Map.of("Name", name, "Labels", labels)), VolumeInfo.class)
                .orElseThrow(() -> new IOException("Docker did not create volume %s: see its log".formatted(name)));
    }

    /// Returns all of Docker's containers, running or not, by the name of each mounted volume.
    Map<String, List<DockerVolume.User>> containersByVolume() throws IOException {
        Map<String, List<DockerVolume.User>> users = new TreeMap<>();
        for (JsonNode container : listContainers()) {
            JsonNode labels = container.path("Labels");
            for (JsonNode mount : container.path("Mounts")) {
                users.computeIfAbsent(mount.path("Name").asString(""), _ -> new ArrayList<>())
                        .add(new DockerVolume.User(
                                nameOf(container),
                                labels.path(VolumeCarrier.STACK_LABEL).asString(""),
                                labels.path("com.docker.swarm.service.name").asString(""),
                                labels.path("com.docker.swarm.task.id").asString(""),
                                mount.path("Destination").asString(""),
                                !STOPPED_STATES.contains(container.path("State").asString(""))));
            }
        }
        return users;
    }

    /// Lists up to [#CONTAINERS_MAX] Docker containers that belong to no service, running containers first.
    List<DockerContainer> listPlainContainers() throws IOException {
        return listContainers()
                .valueStream()
                .filter(container -> !container.path("Labels").has("com.docker.swarm.task.id"))
                .map(DockerEngine::parseContainer)
                .sorted(Comparator.comparing(container -> !container.isRunning()))
                .limit(CONTAINERS_MAX)
                .toList();
    }

    /// Parses an entry of Docker's container list. Omits the labels of Docker and OCI, and labels with the value
    /// `false`.
    private static DockerContainer parseContainer(JsonNode container) {
        return new DockerContainer(
                container.path("Id").asString(""),
                nameOf(container),
                container.path("Image").asString(""),
                !STOPPED_STATES.contains(container.path("State").asString("")),
                List.copyOf(container.at("/NetworkSettings/Networks").propertyNames()),
                container
                        .path("Mounts")
                        .valueStream()
                        .map(mount -> mount.path(mount.has("Name") ? "Name" : "Source")
                                .asString(""))
                        .toList(),
                container
                        .path("Labels")
                        .propertyStream()
                        .filter(label -> !label.getValue().asString("").equals("false"))
                        .map(Map.Entry::getKey)
                        .filter(key -> !key.matches("(com\\.docker|org\\.opencontainers)\\..*"))
                        .toList());
    }

    /// Returns a container's own name from an entry of Docker's container list, ignoring link names such as
    /// `/web/db`.
    private static String nameOf(JsonNode container) {
        return container
                .path("Names")
                .valueStream()
                .map(name -> name.asString("").replaceFirst("^/", ""))
                .filter(name -> !name.contains("/"))
                .findFirst()
                .orElse("");
    }

    /// Returns dockerd's JSON list of all containers, including stopped containers.
    private JsonNode listContainers() throws IOException {
        return call("GET /containers/json?all=1", new byte[0], JsonNode.class)
                .orElseThrow(() -> new IOException("Docker did not list its containers: see its log"));
    }

    /// Sends a request to dockerd with a timeout, and parses the JSON response.
    ///
    /// @param request the HTTP method and the path
    /// @return empty for status 404
    private <T> Optional<T> call(String request, byte[] body, Class<T> type) throws IOException {
        Callable<Optional<T>> httpCall = () -> exchange(request, body).map(json -> Codec.JSON.read(json, type));
        try {
            return ParallelQueries.queryAll(List.of(socket), _ -> httpCall, TIMEOUT)
                    .getFirst()
                    .get();
        } catch (CancellationException _) {
            throw new IOException("Docker does not respond at %s within %d s: restart or stop it, and try again"
                    .formatted(socket, TIMEOUT.toSeconds()));
        } catch (ExecutionException failed) {
            throw new IOException(
                    "could not ask Docker at %s (%s): see its log, or name its socket in the daemon's variable %s"
                            .formatted(
                                    socket,
                                    Objects.requireNonNullElse(failed.getCause(), failed)
                                            .getMessage(),
                                    DockerHost.SOCKET_VARIABLE),
                    failed);
        } catch (InterruptedException _) {
            throw Interrupts.failure("the request was cancelled");
        }
    }

    /// Sends one HTTP request over dockerd's socket, and returns the response body, or empty for status 404.
    ///
    /// @param request the HTTP method and the path
    private Optional<byte[]> exchange(String request, byte[] body) throws IOException, InterruptedException {
        try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
            String[] methodAndPath = request.split(" ", 2);
            new OutboundRequest(methodAndPath[0], methodAndPath[1])
                    .withHeader("Content-Type", "application/json")
                    .send(
                            body.length == 0 ? Optional.empty() : Optional.of(new ByteArrayInputStream(body)),
                            Channels.newOutputStream(channel)::write);
            var piece = ByteBuffer.allocate(16 << 10);
            ParsedResponse.Source source = () -> channel.read(piece.clear()) < 0
                    ? Optional.empty()
                    : Optional.of(Arrays.copyOf(piece.array(), piece.position()));
            try (var response = new ParsedResponse(source, methodAndPath[0])) {
                byte[] json = response.readAllBytes();
                if (response.status() >= 300 && response.status() != 404) {
                    throw new IOException(Codec.JSON.parse(json).path("message").asString(""));
                }
                return response.status() == 404 ? Optional.empty() : Optional.of(json);
            }
        }
    }
}
