package io.panal.client.volume;

import io.panal.api.request.Operation;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.ParallelRequests;
import io.panal.client.engine.RefusedException;
import io.panal.client.engine.RequestPath;
import io.panal.client.json.JsonObject;
import io.panal.client.view.DockerHostView;
import io.panal.client.view.VolumeView;
import java.io.IOException;
import java.util.List;
import java.util.Locale;

/// Lists Docker's volumes on the swarm's servers, and asks Panal's daemons to carry volumes: to hand volumes over
/// between Docker and Panal.
public final class DockerVolumes {
    /// Limits the volumes that are handed over between Docker and Panal at the same time.
    private static final int PARALLEL_CARRIES_MAX = 8;

    private DockerVolumes() {}

    /// The Docker volumes and plain containers of all nodes, and the nodes for which the information is
    /// incomplete.
    ///
    /// @param failedNodes the nodes that failed to list volumes
    /// @param withoutDocker the hostnames of the nodes that find no running dockerd
    /// @param containers the Docker containers outside services, each with the node's `Hostname`
    /// @param guests the Panal containers outside services, once for each attached overlay network, with the
    ///     node's `Hostname`
    public record Listing(
            List<ListedVolume> volumes,
            List<FailedNode> failedNodes,
            List<String> withoutDocker,
            List<JsonObject> containers,
            List<JsonObject> guests) {}

    /// A node whose Docker volumes could not be listed, with the error message.
    public record FailedNode(String nodeId, String hostname, String reason) {}

    /// A Docker volume on one node, with the containers that mount the volume.
    ///
    /// @param nodeId the node's id; empty, like the hostname, if the daemon is not a manager and lists only the
    ///     local server
    /// @param obstacle the reason why the volume could not be handed over even if unused; empty if there is none
    public record ListedVolume(
            String nodeId, String hostname, String name, State state, String obstacle, List<User> users) {
        /// Returns whether the name consists of 64 hex digits, as Docker generates for an anonymous volume.
        public boolean isAnonymous() {
            return name.matches("[0-9a-f]{64}");
        }
    }

    /// The state of a Docker volume's data: present, empty, already handed over to Panal, or stored externally.
    public enum State {
        /// A volume that has data in Docker's directory.
        FILLED,
        /// A volume without files.
        EMPTY,
        /// A volume whose data was already handed over from Docker to Panal.
        CARRIED,
        /// A volume stored outside Docker's directory, by a volume driver or through driver options.
        ELSEWHERE
    }

    /// A Docker container that mounts a volume.
    ///
    /// @param service the service's name; empty, like the task id, for a standalone container
    /// @param target the volume's mount path in the container
    public record User(String container, String service, String task, String target, boolean isRunning) {}

    /// A request to hand one volume over between Docker and Panal.
    ///
    /// @param node the node's id or hostname; empty for the daemon's own server
    /// @param newName the volume's name at the destination; empty to keep the name
    /// @param isBack whether the direction is from Panal to Docker
    public record Carry(String node, String name, String newName, boolean isBack) {}

    /// The result of handing one volume over.
    ///
    /// @param isChanged whether the volume was moved; false if already at the destination
    /// @param error the error message; empty if the volume is now at the destination
    public record Outcome(Carry carry, boolean isChanged, String error) {}

    /// Fetches Docker's volumes through a Panal daemon: of all nodes from a manager, otherwise of the daemon's own
    /// server.
    public static Listing list(EngineClient engine) throws IOException {
        List<DockerHostView> nodes = DockerHostView.listOf(engine.list(Operation.DOCKER_VOLUME_LIST));
        return new Listing(
                nodes.stream()
                        .flatMap(node -> node.volumes().stream().map(volume -> parseVolume(node, volume)))
                        .toList(),
                nodes.stream()
                        .filter(node -> !node.error().isEmpty())
                        .map(node -> new FailedNode(node.nodeId(), node.hostname(), node.error()))
                        .toList(),
                nodes.stream()
                        .filter(node -> node.error().isEmpty() && !node.knowsUsers())
                        .map(node -> node.hostname())
                        .toList(),
                collectWithHostnames(nodes, "Containers"),
                collectWithHostnames(nodes, "Guests"));
    }

    /// Collects the entries of an array field from all nodes' reports, and adds the node's `Hostname` to each
    /// entry.
    private static List<JsonObject> collectWithHostnames(List<DockerHostView> nodes, String field) {
        return nodes.stream()
                .flatMap(node -> node.trees(field).stream().map(entry -> entry.put("Hostname", node.hostname())))
                .toList();
    }

    private static ListedVolume parseVolume(DockerHostView node, VolumeView volume) {
        return new ListedVolume(
                node.nodeId(),
                node.hostname(),
                volume.name(),
                State.valueOf(volume.state().toUpperCase(Locale.ROOT)),
                volume.obstacle(),
                volume.users().stream()
                        .map(user -> new User(
                                user.text("Container"),
                                user.text("Service"),
                                user.text("Task"),
                                user.text("Target"),
                                user.isTrue("IsRunning")))
                        .toList());
    }

    /// Hands the volumes over between Docker and Panal in parallel. A rejected request does not stop the other
    /// requests.
    ///
    /// @return the results, in the order of `carries`
    public static List<Outcome> carry(EngineClient engine, List<Carry> carries) throws IOException {
        try (var requests = new ParallelRequests(engine, PARALLEL_CARRIES_MAX)) {
            return requests.runAll(carries.stream()
                    .<ParallelRequests.EngineCall<Outcome>>map(carry -> connection -> send(connection, carry))
                    .toList());
        }
    }

    /// Asks the daemon to hand one volume over between Docker and Panal. A rejection is returned as the outcome's
    /// error.
    private static Outcome send(EngineClient engine, Carry carry) throws IOException {
        RequestPath path = RequestPath.of(Operation.VOLUME_CARRY, carry.name())
                .with("node", carry.node())
                .with("as", carry.newName())
                .with("back", carry.isBack());
        try {
            return new Outcome(carry, engine.post(path, null).isTrue("IsChanged"), "");
        } catch (RefusedException refused) {
            return new Outcome(carry, false, String.valueOf(refused.getMessage()));
        }
    }
}
